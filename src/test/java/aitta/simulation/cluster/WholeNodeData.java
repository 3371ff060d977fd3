package aitta.simulation.cluster;

import aitta.core.model.NodeId;
import aitta.core.raft.HardState.Loss;
import aitta.core.request.ListOutcome;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Owners;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.view.Addresses;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.Peer;
import aitta.server.cluster.peer.Backlog;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerTransport;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.NodeReply;
import aitta.server.cluster.settings.BucketUpdate;
import aitta.server.eventual.ReplicaRouter;
import aitta.server.node.EngineDisk;
import aitta.server.node.EngineSetup;
import aitta.server.node.EngineWiring;
import aitta.server.node.MembershipMetadata;
import aitta.server.node.Part;
import aitta.server.persistence.state.table.TableId;
import aitta.server.store.ConsistencyCheck;
import aitta.server.store.PeerRequests;
import aitta.server.store.RequestScope;
import aitta.server.store.admin.ConsistencyChange;
import aitta.server.store.admin.LossCommand;
import aitta.server.store.admin.ReplicaReports;
import aitta.server.store.admin.StopReservation;
import aitta.server.strong.table.LostRaftLogs;
import aitta.server.strong.table.RaftTables;
import aitta.server.strong.table.StoredRaftLogs;
import aitta.server.support.config.TimeLimits;
import aitta.simulation.WholeNodeRun;
import aitta.simulation.check.Check;
import aitta.simulation.disk.JournalWrites;
import aitta.simulation.disk.MemoryStorage;
import aitta.simulation.disk.OpenDisk;
import aitta.simulation.disk.SimulatedDisk;
import aitta.simulation.disk.TableDropper;
import aitta.testing.DirectRef;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The data plane of a {@link WholeNode}: the production {@link EngineWiring} on simulated tables
 * and links, with the ring and the reachability that the node's own membership actors report.
 */
public final class WholeNodeData implements Part {
  private static final int MAX_ENTRIES_AT_REST = 32;

  private static final long POLL_NANOS = 50_000_000;

  private final WholeNode node;
  private final WholeNodeRun run;
  private final OpenDisk tables;
  private final TableDropper dropped;
  private final SplittableRandom random;
  private final CompletableFuture<Done> recovered = new CompletableFuture<>();
  private Peers peers; // null until the engines have started
  private EngineWiring engines;
  private ConsistencyChange consistency;
  private SharedContext shared;

  WholeNodeData(
      WholeNode node,
      WholeNodeRun run,
      OpenDisk tables,
      JournalWrites journal,
      SplittableRandom random) {
    this.node = node;
    this.run = run;
    this.tables = tables;
    this.dropped = new TableDropper(tables, journal, run.timeline(), node::execute);
    this.random = random;
  }

  @Override
  public CompletionStage<Done> start(ActorContext<?> guardian, NodeContext context) {
    guardian.spawnAnonymous(Behaviors.<Void>setup(parent -> assemble(parent, context)));
    return recovered;
  }

  private Behavior<Void> assemble(ActorContext<Void> parent, NodeContext context) {
    if (tables.isClosed()) {
      return Behaviors.stopped();
    }
    Supplier<ClusterView> views = context.view();
    PeerRequests requests = new PeerRequests();
    PeerTransport transport =
        new PeerTransport() {
          @Override
          public boolean send(NodeId to, Envelope envelope) {
            return WholeNodeData.this.send(views.get().peers().get(to), envelope);
          }

          @Override
          public Backlog backlog(NodeId to, long bytes) {
            return run.network().backlog(node.id, to, bytes);
          }
        };
    peers = new Peers(node.id, node.clock, requests, transport, DirectRef::of, random.split());
    Owners owners =
        new Owners(node.id, () -> views.get().knownRing(), id -> views.get().isReachable(id));
    shared = new SharedContext(node.clock, random.split(), peers, owners);
    engines =
        new EngineWiring(
            new EngineSetup(
                parent,
                shared,
                new Storage(context.directory()),
                new MembershipMetadata(
                    parent, context, run::anyNodeHasRaftLogs, range -> Long.MAX_VALUE),
                ScaledLimits.ofWholeNode(),
                (request, objects, n) -> new ObjectRequestExecutor(objects, n).run(request),
                new Unsupervised(parent) {
                  @Override
                  public RandomGenerator random(RandomUse use, RandomGenerator usual) {
                    if (use == RandomUse.TERMS && !run.bug().drawsTermStride()) {
                      return () -> 0;
                    }
                    // A further split would change all recorded runs.
                    return use == RandomUse.DEDUP_IDS || use == RandomUse.TERMS
                        ? new SplittableRandom(31L * node.id.hashCode() + run.timeline().now())
                        : random.split();
                  }

                  @Override
                  public Predicate<PeerMessage.PeerRequest> consistencyCheck(
                      ConsistencyCheck usual) {
                    return run.bug().checksConsistency() ? usual : any -> true;
                  }

                  @Override
                  public void raftReplicaFailed(Throwable failure) {
                    report(failure);
                  }
                }));
    ControlPlane control = new ControlPlane(shared, TimeLimits.DEFAULT);
    // The clients use a bucket only once it is strong, so it has no requests, hints or keys before.
    consistency =
        new ConsistencyChange(
            node.id,
            context.buckets(),
            new SimulatedControlRequests(shared, run.timeline(), node::execute),
            () -> CompletableFuture.completedStage(null),
            bucket -> CompletableFuture.completedStage(false),
            listing -> CompletableFuture.completedStage(new ListOutcome.Page(List.of(), null)),
            ConsistencyChange.STEP_TIMEOUT);
    consistency.registerWith(control);
    requests.open(
        engines.requestHandlers(ScaledLimits.unthrottled(node.clock), () -> {}, approve -> false),
        (from, request, deadlineNanos, replyTo) -> {
          if (request instanceof ControlMessage.ControlRequest ask) {
            control.answer(ask, replyTo);
          }
        });
    awaitRecovery(context.directory());
    return reportingFailures(parent);
  }

  /** Returns a behavior that reports the failure of any current child of {@code parent}. */
  Behavior<Void> reportingFailures(ActorContext<Void> parent) {
    parent.getChildren().forEach(parent::watch);
    return Behaviors.receive(Void.class)
        .onSignal(
            ChildFailed.class,
            failed -> {
              report(failed.cause());
              return Behaviors.same();
            })
        .onSignal(Terminated.class, ended -> Behaviors.same())
        .build();
  }

  private void report(Throwable failure) {
    if (!tables.isClosed()) {
      Throwable cause = failure.getCause() == null ? failure : failure.getCause();
      run.audit().fail(Check.NO_ACTOR_FAILURE, "an actor of " + node.id + " has failed: " + cause);
    }
  }

  /** Sends a message if the peer still listens at the address that this node knows. */
  private boolean send(Peer to, Envelope envelope) {
    if (tables.isClosed() || to == null || to.address() == null) {
      return false;
    }
    if (run.nodeAt(Addresses.of(to.address())).gossip() != null) {
      run.network().send(to.id(), envelope);
    }
    return true;
  }

  public void received(Envelope envelope) {
    node.execute(() -> {
      if (engines != null && !tables.isClosed()) {
        peers.received(
            new Envelope(
                envelope.from(),
                envelope.startMillis(),
                envelope.sentMillis(),
                envelope.budgetMillis(),
                run.bug().arriving(envelope.message())));
      }
    });
  }

  private void awaitRecovery(DataDirectory directory) {
    if (tables.isClosed()) {
      return;
    }
    if (engines.local().router().haveRecovered()) {
      tables.flush();
      if (!directory.hasMadeRanges()) {
        WholeNode.unchecked(directory::markRangesMade);
      }
      run.onServing(node);
      recovered.complete(Done.getInstance());
    } else {
      run.timeline().after(POLL_NANOS, () -> node.execute(() -> awaitRecovery(directory)));
    }
  }

  /**
   * Submits a client's request. {@code done} is not called if the actor system terminates first.
   */
  public void submit(Request request, Consumer<Outcome> done) {
    Consumer<Outcome> unlessTerminated =
        outcome -> {
          if (!tables.isClosed()) {
            done.accept(outcome);
          }
        };
    node.execute(
        () -> engines.engines().tell(request, RequestScope.NONE, DirectRef.of(unlessTerminated)));
  }

  /** Makes an unused bucket strong, and calls {@code onAcknowledged} if that succeeds. */
  public void makeStrong(String bucket, Runnable onAcknowledged) {
    BucketUpdate strong = new BucketUpdate(Map.of("consistency", "strong", "together", "true"));
    node.execute(() ->
        consistency
            .run(bucket, strong)
            .thenAccept(reply -> {
              if (reply instanceof NodeReply.Given && !tables.isClosed()) {
                onAcknowledged.run();
              }
            }));
  }

  public void finishAbandonedChanges() {
    node.execute(consistency::finishAbandoned);
  }

  /** Returns this node's part in {@code aitta repair --accept-loss}. The node must be ready. */
  public LossCommand lossCommand() {
    return new LossCommand(
        shared,
        new ReplicaReports.Sources(
            node::readiness,
            () -> false,
            peers.phases()::own,
            engines.local().router(),
            engines.local().hintStatistics(),
            engines.logs(),
            any -> true,
            new StopReservation(node.id.value())));
  }

  /** Returns the engines of a node that is ready. */
  public EngineWiring engines() {
    return engines;
  }

  public OpenDisk tables() {
    return tables;
  }

  public boolean runsRaft() {
    return engines != null && !engines.logs().running().isEmpty();
  }

  /**
   * Describes what this node has yet to receive or deliver, or returns null if there is nothing.
   *
   * @param strongKeys the number of strong keys that the node should have
   */
  public String unfinishedTransfer(long strongKeys) {
    ReplicaRouter replicas = engines.local().router();
    Map<NodeId, Long> hints = engines.local().hintStatistics().counts();
    if (engines.logs().states().behind(range -> true) > 0) {
      return "a Raft snapshot";
    }
    Set<Integer> ranges = engines.logs().running().keySet();
    if (new RaftTables(tables, TableId::log, range -> 1).size(ranges).keys() < strongKeys) {
      return "Raft entries";
    }
    if (replicas.statistics().caughtUpRanges() < replicas.replicas().size()) {
      return "the recovery of an eventual replica";
    }
    return hints != null && hints.values().stream().anyMatch(count -> count > 0) ? "hints" : null;
  }

  /** Returns whether a Raft log has more entries on disk than any follower at rest can need. */
  public boolean hasLongRaftLog() {
    return engines.logs().running().keySet().stream()
        .anyMatch(range -> StoredRaftLogs.length(tables, TableId.log(range)) > MAX_ENTRIES_AT_REST);
  }

  @Override
  public CompletionStage<Done> stop() {
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  @Override
  public void close() {
    // The node closes the tables.
  }

  /** Simulated tables, whose trust is recorded in the real data directory. */
  private final class Storage extends MemoryStorage {
    private final DataDirectory directory;

    Storage(DataDirectory directory) {
      super(tables, dropped);
      this.directory = directory;
    }

    @Override
    public String id() {
      return directory.id();
    }

    @Override
    public boolean isFresh() {
      return directory.isTrusted() && !directory.hasMadeRanges();
    }

    @Override
    public boolean isCopied() {
      return directory.isCopied();
    }

    @Override
    public boolean hasOutdatedHints() {
      return false;
    }

    @Override
    public void trustDirectory() {
      if (!disk.isClosed() && !directory.isTrusted()) {
        WholeNode.unchecked(directory::markTrusted);
      }
    }

    @Override
    public TableId logTable(int range) {
      return TableId.log(range);
    }

    @Override
    public LostRaftLogs lostLogs(Owners owners) {
      SimulatedDisk kept = disk.disk();
      if (kept.lostLogs == null || !kept.incarnation.equals(directory.id())) {
        kept.incarnation = directory.id();
        long stamp = random.nextLong();
        kept.lostLogs =
            directory.isTrusted()
                ? LostRaftLogs.Saved.NONE
                : EngineDisk.afterLoss(
                    stamp,
                    owners,
                    range -> directory.isNew() || rangesOf(TableId.RAFT_LOG).contains(range));
      }
      LostRaftLogs lost =
          new LostRaftLogs(
              kept.lostLogs,
              directory.isCopied() ? Loss.COPIED : Loss.SUSPECTED,
              saved -> {
                tables.flush();
                kept.lostLogs = saved;
              });
      return run.bug().lostLogs(lost);
    }

    @Override
    public List<Integer> raftRanges(LostRaftLogs lost) {
      Set<Integer> ranges = new TreeSet<>(rangesOf(TableId.RAFT_LOG));
      ranges.addAll(lost.ranges());
      IntStream.range(0, SimulatedCluster.RANGES)
          .filter(range -> disk.disk().journal.containsKey(logTable(range).persistenceId()))
          .forEach(ranges::add);
      return List.copyOf(ranges);
    }
  }
}
