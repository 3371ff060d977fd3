package aitta.server.node;

import static aitta.server.support.concurrent.Supervision.STORAGE;
import static aitta.server.support.concurrent.Supervision.restarting;
import static aitta.server.support.concurrent.Supervision.restartingKeepingChildren;

import aitta.core.model.NodeId;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.handoff.Rebalancer;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.RangeTransfer;
import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.cluster.settings.RuntimeSettings;
import aitta.server.cluster.settings.TransferRates;
import aitta.server.eventual.ReplicaRouter;
import aitta.server.eventual.antientropy.ComparedEpochs;
import aitta.server.eventual.antientropy.RecoverySupervisor;
import aitta.server.eventual.antientropy.RepairScheduler;
import aitta.server.eventual.antientropy.TombstoneCollector;
import aitta.server.eventual.ownership.OwnershipRequestHandler;
import aitta.server.eventual.ownership.ReplicaSupervisor;
import aitta.server.store.admin.RepairRequestHandler;
import aitta.server.strong.replica.RaftRouter;
import aitta.server.support.config.Settings;
import aitta.server.support.throttle.Rate;
import aitta.server.support.throttle.RateLimiter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Creates the actors that work on this node's replicas in the background: anti-entropy, recovery of
 * replicas that must catch up, tombstone garbage collection, and handoff of ranges.
 */
final class RepairWiring {

  private final Settings settings;
  private final RuntimeSettings runtimeSettings;
  private final TransferRates rates;
  private final SharedContext shared;
  private final ReplicaRouter router;
  private final RepairRequestHandler answers;
  private final OwnershipRequestHandler ownerAnswers;
  private final ActorRef<RepairScheduler.Command> repairs;
  private final ComparedEpochs comparedEpochs = new ComparedEpochs();
  private volatile List<RangeTransfer> transfers = List.of();

  RepairWiring(
      ActorContext<?> guardian,
      NodeContext node,
      SharedContext shared,
      NodeStorage storage,
      TransferRates rates,
      EventualWiring local,
      RaftRouter logs) {
    this.settings = node.settings();
    this.runtimeSettings = node.runtimeSettings();
    this.rates = rates;
    this.shared = shared;
    this.router = local.router();
    Duration interval = settings.repair().interval();
    repairs =
        guardian.spawn(
            restarting(
                RepairScheduler.create(
                    shared,
                    new RepairScheduler.Setup(
                        lane(
                            rates.repair(),
                            () -> runtimeSettings.number(RuntimeSetting.REPAIR_CONCURRENCY)),
                        lane(rates.handoff(), this::handoffsAtOnce),
                        router,
                        comparedEpochs,
                        interval))),
            "repairs");
    ActorRef<TombstoneCollector.Command> collector =
        guardian.spawn(
            restarting(TombstoneCollector.create(shared, router, settings.tombstone())),
            "tombstone-collector");
    answers = new RepairRequestHandler(repairs, collector, router, router.peerPositions(), logs);
    guardian.spawn(
        restarting(
            RecoverySupervisor.create(
                shared,
                new RecoverySupervisor.Setup(
                    router,
                    storage::isSuspect,
                    storage::isCopied,
                    repairs,
                    storage::trustDirectory))),
        "recovery",
        STORAGE);
    ActorRef<ReplicaSupervisor.Command> replicaSupervisor =
        guardian.spawn(
            restartingKeepingChildren(
                ReplicaSupervisor.create(
                    shared,
                    new ReplicaSupervisor.Setup(
                        router.statistics(),
                        router.replicas(),
                        local::replica,
                        repairs,
                        storage.disk(),
                        this::handoffsAtOnce,
                        now -> transfers = now))),
            "replica-supervisor",
            STORAGE);
    shared
        .owners()
        .setListener(
            replicaSet -> {
              replicaSupervisor.tell(new ReplicaSupervisor.Learn(replicaSet));
              logs.learn(shared.owners(), replicaSet.range());
              node.keeper().tell(new RingKeeper.Decided(replicaSet));
            });
    guardian.spawn(
        restarting(Rebalancer.create(shared, router.statistics()::isSealed)),
        "rebalancer",
        STORAGE);
    ownerAnswers =
        new OwnershipRequestHandler(
            shared.owners(),
            router.statistics(),
            router.replicas(),
            comparedEpochs,
            replicaSupervisor,
            local.mayVote());
  }

  /** Returns how many ranges may currently be handed off concurrently. */
  private int handoffsAtOnce() {
    return rates.handoff().concurrency(runtimeSettings.number(RuntimeSetting.HANDOFF_CONCURRENCY));
  }

  private RepairScheduler.Lane lane(Rate rate, IntSupplier concurrency) {
    RateLimiter pacer = new RateLimiter(rate, shared.clock().nanos());
    return new RepairScheduler.Lane(pacer, concurrency);
  }

  /**
   * Schedules anti-entropy with owners that are new or reachable again. See {@link
   * RepairScheduler.CompareReturned}.
   */
  void compareReturned(Set<NodeId> hinted) {
    repairs.tell(new RepairScheduler.CompareReturned(hinted));
  }

  /**
   * Returns, for each owner that is new or reachable again, the number of ranges that still need an
   * anti-entropy exchange with that owner.
   */
  Map<NodeId, Long> toCompare() {
    return comparedEpochs.countDue(shared.owners(), router.ranges());
  }

  /** Returns the ranges that are being transferred to this node. */
  List<RangeTransfer> transfers() {
    return transfers;
  }

  RepairRequestHandler answers() {
    return answers;
  }

  OwnershipRequestHandler ownerAnswers() {
    return ownerAnswers;
  }
}
