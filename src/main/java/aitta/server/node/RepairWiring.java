package aitta.server.node;

import static aitta.server.support.concurrent.Supervision.STORAGE;

import aitta.api.Alert;
import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.handoff.Rebalancer;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.RangeTransfer;
import aitta.server.eventual.ReplicaRouter;
import aitta.server.eventual.antientropy.ComparedEpochs;
import aitta.server.eventual.antientropy.ExpirySweeper;
import aitta.server.eventual.antientropy.LocalReplicas;
import aitta.server.eventual.antientropy.Predecessors;
import aitta.server.eventual.antientropy.RecoverySupervisor;
import aitta.server.eventual.antientropy.RepairScheduler;
import aitta.server.eventual.antientropy.SharedTransfers;
import aitta.server.eventual.antientropy.TombstoneCollector;
import aitta.server.eventual.ownership.OwnershipRequestHandler;
import aitta.server.eventual.ownership.ReplicaSupervisor;
import aitta.server.node.Instrumentation.RandomUse;
import aitta.server.store.admin.RepairRequestHandler;
import aitta.server.strong.replica.RaftHandoff;
import aitta.server.support.concurrent.Supervision;
import aitta.server.support.config.TombstoneSettings;
import aitta.server.support.throttle.RateLimiter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;

/**
 * Creates the actors that work on this node's replicas in the background: anti-entropy, recovery of
 * replicas that must catch up, tombstone garbage collection, and handoff of ranges.
 */
public final class RepairWiring {
  private final SharedContext shared;
  private final LocalReplicas replicas;
  final RepairRequestHandler answers;
  final OwnershipRequestHandler ownerAnswers;
  final RepairScheduler.Totals totals = new RepairScheduler.Totals();
  private final ActorRef<RepairScheduler.Command> repairs;
  private final ComparedEpochs comparedEpochs = new ComparedEpochs();
  private final AtomicLong missingBytes = new AtomicLong();
  private volatile List<RangeTransfer> transfers = List.of();

  RepairWiring(
      EngineSetup setup,
      EventualWiring local,
      RaftHandoff raft,
      RateLimiter handoffRate,
      Predecessors predecessors) {
    ReplicaRouter router = local.router();
    EngineDisk disk = setup.disk();
    EngineLimits.Repair limits = setup.limits().repair();
    shared = setup.shared();
    replicas = setup.instrumentation().replicas(router);
    SharedTransfers sharedTransfers =
        new SharedTransfers(setup.limits().accounts().storing(), limits.pieceBytes());

    repairs =
        setup.spawn(
            RepairScheduler.create(
                shared,
                new RepairScheduler.Setup(
                    new RepairScheduler.Lane(
                        new RateLimiter(limits.repairRate(), shared.clock().nanos()),
                        limits.repairsAtOnce()),
                    new RepairScheduler.Lane(handoffRate, limits.handoffsAtOnce()),
                    replicas,
                    comparedEpochs,
                    predecessors,
                    sharedTransfers,
                    limits.interval(),
                    totals)),
            "repairs",
            Props.empty());
    ActorRef<RecoverySupervisor.Command> recovery =
        setup.spawn(
            RecoverySupervisor.create(
                shared,
                new RecoverySupervisor.Setup(
                    replicas,
                    predecessors,
                    disk::isSuspect,
                    disk::isCopied,
                    raft.logs().setup().rollbacks(),
                    repairs,
                    disk::trustDirectory)),
            "recovery",
            STORAGE);
    ActorRef<TombstoneCollector.Command> collector = startCollection(setup);
    answers =
        new RepairRequestHandler(
            repairs,
            collector,
            recovery,
            replicas,
            sharedTransfers,
            shared.owners(),
            router.peerPositions(),
            raft.logs());
    ownerAnswers = startHandoff(setup, local, raft);
  }

  /** Starts the actors that remove deleted and expired data. */
  private ActorRef<TombstoneCollector.Command> startCollection(EngineSetup setup) {
    TombstoneSettings settings = setup.limits().replicas().tombstones();
    EngineLimits.Repair limits = setup.limits().repair();
    int pages = (int) (limits.backlogBytes() / TombstoneCollector.Backlog.PAGE_BYTES);
    setup.spawn(
        ExpirySweeper.create(
            replicas,
            settings.grace(),
            () -> shared.clock().earliestMillis(shared.owners().members().size()),
            limits.cleanupsAtOnce()),
        "expiry-sweeper",
        Props.empty());
    return setup.spawn(
        TombstoneCollector.create(
            setup.shared(RandomUse.TOMBSTONES),
            replicas,
            settings,
            new TombstoneCollector.Backlog(pages, limits.cleanupsAtOnce())),
        "tombstone-collector",
        Props.empty());
  }

  private OwnershipRequestHandler startHandoff(
      EngineSetup setup, EventualWiring local, RaftHandoff raft) {
    ReplicaRouter router = local.router();
    Owners owners = shared.owners();
    ActorRef<ReplicaSupervisor.Command> supervisor =
        setup.spawn(
            ReplicaSupervisor.create(
                setup.shared(RandomUse.HANDOFF),
                new ReplicaSupervisor.Setup(
                    router.statistics(),
                    router.replicas(),
                    local::replica,
                    repairs,
                    raft,
                    setup.disk()::isFull,
                    () -> setup.disk().store().diskSpace().handoffBytes(),
                    bytes -> missingBytes.accumulateAndGet(bytes, Math::max),
                    setup.limits().repair().handoffsAtOnce(),
                    now -> transfers = now)),
            Supervision::restartingKeepingChildren,
            "replica-supervisor",
            STORAGE);
    Consumer<ReplicaSet> notify =
        replicaSet -> {
          supervisor.tell(new ReplicaSupervisor.Learn(replicaSet));
          raft.logs().learn(owners, replicaSet.range());
          setup.metadata().decided(replicaSet);
        };
    owners.setListener(set -> setup.instrumentation().learned(set, () -> notify.accept(set)));
    setup.spawn(
        Rebalancer.create(
            setup.shared(RandomUse.REBALANCING),
            router.statistics()::isSealed,
            setup.limits().repair().movePace()),
        "rebalancer",
        STORAGE);
    return new OwnershipRequestHandler(
        owners,
        router.statistics(),
        router.replicas(),
        comparedEpochs,
        supervisor,
        local.mayVote(),
        raft);
  }

  /** Returns an alert if a transfer has been refused for lack of space since the last call. */
  Optional<Alert> takeSpaceAlert() {
    long bytes = missingBytes.getAndSet(0);
    String node = shared.self().value();
    String text =
        "Ranges wait to move to %s, which needs at least %d MiB more disk space. Add space, or undo the change.";
    return bytes == 0
        ? Optional.empty()
        : Optional.of(
            Alert.warning(Alert.HANDOFF_SPACE, node, text.formatted(node, (bytes >> 20) + 1)));
  }

  /**
   * Schedules anti-entropy with owners that are new or reachable again. See {@link
   * RepairScheduler.CompareReturned}.
   */
  public void compareReturned(Set<NodeId> hinted) {
    repairs.tell(new RepairScheduler.CompareReturned(hinted));
  }

  /**
   * Returns, for each owner that is new or reachable again, the number of ranges that still need an
   * anti-entropy exchange with that owner.
   */
  public Map<NodeId, Long> toCompare() {
    return comparedEpochs.countDue(shared.owners(), replicas.ranges());
  }

  /** Returns the ranges that are being transferred to this node. */
  List<RangeTransfer> transfers() {
    return transfers;
  }

  public ActorRef<RepairScheduler.Command> scheduler() {
    return repairs;
  }

  public LocalReplicas replicas() {
    return replicas;
  }
}
