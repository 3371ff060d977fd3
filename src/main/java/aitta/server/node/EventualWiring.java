package aitta.server.node;

import static aitta.server.support.concurrent.Supervision.STORAGE;
import static aitta.server.support.concurrent.Supervision.restarting;

import aitta.api.Build;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.strong.BucketSize;
import aitta.core.version.Dot;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.view.RouteTable;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.NodeReport;
import aitta.server.cluster.peer.message.RangeTransfer;
import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.cluster.settings.RuntimeSettings;
import aitta.server.eventual.ReplicaRouter;
import aitta.server.eventual.antientropy.RepairScheduler;
import aitta.server.eventual.hint.HintDelivery;
import aitta.server.eventual.hint.HintSetup;
import aitta.server.eventual.hint.HintStatistics;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.hint.HintedHandoff;
import aitta.server.eventual.hint.RingTargets;
import aitta.server.eventual.replica.LocalDisk;
import aitta.server.eventual.replica.MemoryReads;
import aitta.server.eventual.replica.PeerPositionsFile;
import aitta.server.eventual.replica.ReplicaGuardian;
import aitta.server.eventual.replica.ReplicaSetup;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.eventual.replica.SiblingLimits;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.persistence.ByteBudget;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.replica.RaftRouter;
import aitta.server.strong.table.RaftTables;
import aitta.server.support.config.Settings;
import aitta.server.support.throttle.Rate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Creates the actors that store the data of eventual buckets on this node: one replica per range,
 * and the hint store.
 */
final class EventualWiring {
  private final Settings settings;
  private final DataDirectory directory;
  private final NodeStorage storage;
  private final SharedContext shared;
  private final LocalDisk disk;
  private final RowCache rowCache;
  private final ReplicaRouter router;
  private final PeerPositionsFile positionsFile;
  private final ReplicaSetup replicaSetup;
  private final ChangeSignals signals = new ChangeSignals();
  private final HintStatistics hintStatistics = new HintStatistics();
  private final ActorRef<HintedHandoff.Command> hints;

  /* The rate parameter limits hint delivery. The mayVote parameter tests whether this node may vote on a change of a range's owners. */
  EventualWiring(
      ActorContext<?> guardian,
      NodeContext node,
      SharedContext shared,
      NodeStorage storage,
      RouteTable routes,
      Rate rate,
      IntPredicate mayVote) {
    this.settings = node.settings();
    this.directory = node.directory();
    this.storage = storage;
    this.shared = shared;
    ByteBudget budget = new ByteBudget(settings.memory().journalQueueBytes());
    disk = new LocalDisk(storage.store(), budget, storage.disk(), storage.dropped()::drop);
    rowCache = new RowCache(settings.memory().rowCacheBytes());
    router =
        new ReplicaRouter(
            shared.owners(), new MemoryReads(rowCache, shared.clock()), this::tellHints);
    positionsFile = new PeerPositionsFile(directory, router.peerPositions());
    replicaSetup = replicaSetup(mayVote);
    startReplicas(guardian);
    hints =
        guardian.spawn(
            restarting(
                HintedHandoff.create(
                    hintSetup(routes, () -> hintThrottling(node.runtimeSettings(), rate)),
                    () -> storage.tables().tablesLike(HintStore.TABLE))),
            "hints",
            STORAGE);
  }

  private ReplicaSetup replicaSetup(IntPredicate mayVote) {
    return new ReplicaSetup(
        disk,
        new ReplicaSetup.Directory(directory.id(), directory::isCopied),
        shared.clock(),
        shared.random(),
        limits(),
        settings.tombstone().grace(),
        new ReplicaSetup.Ownership(
            shared.owners(), mayVote, range -> RepairScheduler.compareNow(shared, range)),
        new ReplicaSetup.Published(router.statistics(), router.peerPositions(), rowCache, signals),
        new LogStarts(shared.self(), Dot.drawWriter(shared.random())));
  }

  private SiblingLimits limits() {
    return new SiblingLimits(
        settings.limits().maxSiblings(),
        settings.memory().siblingsBytes(),
        settings.limits().maxSiblingsBytes());
  }

  /**
   * Starts a replica for each range that this node owns, and for each range that was in handoff
   * when the node last stopped.
   */
  private void startReplicas(ActorContext<?> guardian) {
    boolean isFresh = directory.isTrusted() && !directory.hasMadeRanges();
    Set<Integer> kept = storage.tables().ranges(TableId.RANGE);
    for (int range = 0; range < shared.owners().ranges(); range++) {
      ReplicaSet replicaSet = shared.owners().replicaSet(range);
      if (replicaSet.isOwner(shared.self()) || kept.contains(range)) {
        // The id of a range's first table contains the ownership epoch in which this node became an
        // owner of the range.
        List<TableId> tables =
            storage.tables().tablesLike(TableId.inEpoch(range, replicaSet.epoch()));
        boolean fresh = isFresh && replicaSet.epoch() == 1;
        router
            .replicas()
            .put(range, guardian.spawn(replica(tables, fresh), "range-" + range, STORAGE));
      }
    }
  }

  private Behavior<ReplicaGuardian.Command> replica(List<TableId> tables, boolean fresh) {
    return restarting(ReplicaGuardian.create(tables, fresh, replicaSetup));
  }

  /** Returns the behavior of a new replica that stores its rows in the given table. */
  Behavior<ReplicaGuardian.Command> replica(TableId table) {
    return replica(List.of(table), false);
  }

  private HintSetup hintSetup(RouteTable routes, Supplier<HintDelivery.Throttling> throttling) {
    return new HintSetup(
        disk,
        shared.clock(),
        shared.peers(),
        shared.random(),
        new HintSetup.Limits(limits(), settings.hint().maxBytes(), settings.hint().maxAge()),
        new HintSetup.Outdated(
            directory.isCopied() || directory.isIncomplete(),
            () -> shared.clock().millis() - settings.tombstone().grace().toMillis()),
        throttling,
        new RingTargets(shared.owners(), routes),
        hintStatistics);
  }

  private HintDelivery.Throttling hintThrottling(RuntimeSettings runtimeSettings, Rate rate) {
    return new HintDelivery.Throttling(
        settings.hint().deliveryInterval(),
        runtimeSettings.number(RuntimeSetting.HINT_BATCH_COUNT),
        settings.hint().batchBytes(),
        rate);
  }

  private void tellHints(HintedHandoff.Command message) {
    hints.tell(message);
  }

  ReplicaRouter router() {
    return router;
  }

  /** Returns the signals that wake up change feeds whenever data changes on this node. */
  ChangeSignals signals() {
    return signals;
  }

  ActorRef<HintedHandoff.Command> hints() {
    return hints;
  }

  PeerPositionsFile positionsFile() {
    return positionsFile;
  }

  RowCache rowCache() {
    return rowCache;
  }

  /**
   * Returns a predicate that tests whether this node may vote on a change of a range's owners. See
   * {@link ReplicaSetup.Ownership}.
   */
  IntPredicate mayVote() {
    return replicaSetup.ownership().mayVote();
  }

  HintStatistics hintStatistics() {
    return hintStatistics;
  }

  /**
   * Builds the status report that this node sends to its peers.
   *
   * @param toCompare for each owner that is new or reachable again, the number of ranges that still
   *     need an anti-entropy exchange with that owner
   * @param orphanedFolders the number of directories that were set aside when this node was removed
   *     from the ring, and whose data may exist nowhere else
   */
  NodeReport report(
      Map<NodeId, Long> toCompare,
      List<RangeTransfer> transfers,
      int orphanedFolders,
      RaftRouter logs,
      RaftTables logTables) {
    Map<NodeId, Long> counted = hintStatistics.counts();
    ReplicaStatistics statistics = router.statistics();
    BucketSize strong = logTables.size(logs.running().keySet());
    RangeStatistics held =
        statistics.total().plus(new RangeStatistics(strong.keys(), strong.bytes()));
    return new NodeReport(
        0,
        held.keys(),
        held.bytes(),
        counted == null ? Map.of() : counted,
        toCompare,
        Math.max(
            ownedRanges() - statistics.caughtUpRangesOf(shared.self()),
            logs.states().behind(shared.owners()::owns)),
        storage.disk().getAsBoolean(),
        orphanedFolders,
        transfers,
        logs.running().size(),
        Build.CURRENT.version(),
        Build.CURRENT.commit(),
        shared.peers().clusterClock().ownMillis());
  }

  private int ownedRanges() {
    return shared.owners().ring().rangesOwnedBy(shared.self()).size();
  }

  /**
   * Returns whether this node can leave without losing data: it owns no ranges, and holds no
   * replicas or hints.
   */
  boolean isDrained() {
    Map<NodeId, Long> counted = hintStatistics.counts();
    return ownedRanges() == 0
        && router.replicas().isEmpty()
        && counted != null
        && counted.values().stream().allMatch(count -> count == 0);
  }
}
