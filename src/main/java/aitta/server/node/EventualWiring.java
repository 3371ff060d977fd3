package aitta.server.node;

import static aitta.server.support.concurrent.Supervision.STORAGE;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Dot;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.cluster.membership.view.RouteTable;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.eventual.ReplicaRouter;
import aitta.server.eventual.antientropy.RepairScheduler;
import aitta.server.eventual.hint.HintSetup;
import aitta.server.eventual.hint.HintStatistics;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.hint.HintedHandoff;
import aitta.server.eventual.replica.LocalDisk;
import aitta.server.eventual.replica.MemoryReads;
import aitta.server.eventual.replica.ReplicaGuardian;
import aitta.server.eventual.replica.ReplicaSetup;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.node.Instrumentation.RandomUse;
import aitta.server.persistence.state.table.TableId;
import aitta.server.support.concurrent.Supervision;
import aitta.server.support.memory.Permit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;

/**
 * Creates the actors that store the data of eventual buckets on this node: one replica per range,
 * and the hint store.
 */
public final class EventualWiring {
  private final EngineSetup setup;
  private final EngineDisk storage;
  private final EngineLimits.Replicas limits;
  private final SharedContext shared;
  private final Permit unwritten;
  private final LocalDisk disk;
  private final RowCache rowCache;
  private final ReplicaRouter router;
  private final ReplicaSetup replicaSetup;
  private final ChangeSignals signals = new ChangeSignals();
  private final HintStatistics hintStatistics = new HintStatistics();
  private volatile @Nullable ActorRef<HintedHandoff.Command> hints;

  /**
   * Starts the replicas.
   *
   * @param mayVote tests whether this node may vote on a change of a range's owners
   */
  EventualWiring(EngineSetup setup, IntPredicate mayVote) {
    this.setup = setup;
    this.storage = setup.disk();
    this.limits = setup.limits().replicas();
    this.shared = setup.shared();
    unwritten = setup.limits().accounts().storing().newPermit();
    disk = new LocalDisk(storage.store(), unwritten, storage::isFull, storage::drop);
    rowCache = new RowCache(limits.rowCacheBytes());
    router =
        new ReplicaRouter(
            shared.owners(), new MemoryReads(rowCache, shared.clock()), hint -> hints().tell(hint));
    storage.restore(router.peerPositions());
    replicaSetup = replicaSetup(mayVote);
    startReplicas();
  }

  private ReplicaSetup replicaSetup(IntPredicate mayVote) {
    return new ReplicaSetup(
        disk,
        new ReplicaSetup.Directory(storage.id(), storage::isCopied),
        shared.clock(),
        setup.random(RandomUse.REPLICAS),
        limits.siblings(),
        setup.retention(),
        new ReplicaSetup.Ownership(
            shared.owners(), mayVote, range -> RepairScheduler.compareNow(shared, range)),
        new ReplicaSetup.Published(router.statistics(), router.peerPositions(), rowCache, signals),
        new LogStarts(shared.self(), Dot.drawWriter(setup.random(RandomUse.REPLICA_FEEDS))));
  }

  /**
   * Starts a replica for each range that this node owns, and for each range that was in handoff
   * when the node last stopped.
   */
  private void startReplicas() {
    boolean isFresh = storage.isFresh();
    Set<Integer> kept = storage.replicaRanges();
    for (int range : setup.metadata().ranges().toArray()) {
      ReplicaSet replicaSet = shared.owners().replicaSet(range);
      if (replicaSet.isOwner(shared.self()) || kept.contains(range)) {
        // The id of a range's first table contains the ownership epoch in which this node became an
        // owner of the range.
        List<TableId> tables = storage.tablesLike(TableId.inEpoch(range, replicaSet.epoch()));
        Behavior<ReplicaGuardian.Command> replica =
            ReplicaGuardian.create(tables, isFresh && replicaSet.epoch() == 1, replicaSetup);
        router.replicas().put(range, setup.spawn(replica, "range-" + range, STORAGE));
      }
    }
  }

  /** Returns the behavior of a new replica that stores its rows in the given table. */
  Behavior<ReplicaGuardian.Command> replica(TableId table) {
    return setup
        .instrumentation()
        .supervised(
            ReplicaGuardian.create(List.of(table), false, replicaSetup), Supervision::restarting);
  }

  /** Starts the hint store. Call this method before the node handles any request. */
  void startHints(RouteTable routes) {
    EngineLimits.Hints ofHints = setup.limits().hints();
    HintSetup hintSetup =
        new HintSetup(
            disk,
            shared.clock(),
            shared.peers(),
            setup.random(RandomUse.HINTS),
            new HintSetup.Limits(limits.siblings(), ofHints.maxBytes(), ofHints.maxAge()),
            new HintSetup.Outdated(
                storage.hasOutdatedHints(),
                () -> shared.clock().millis() - limits.tombstones().grace().toMillis()),
            ofHints.delivery(),
            setup.instrumentation().hintTargets(shared.owners(), routes),
            hintStatistics);
    hints =
        setup.spawn(
            HintedHandoff.create(hintSetup, () -> storage.tablesLike(HintStore.TABLE)),
            "hints",
            STORAGE);
  }

  public ReplicaRouter router() {
    return router;
  }

  /** Returns the size of the writes that wait for the event journal. */
  public long unwrittenBytes() {
    return unwritten.bytes();
  }

  /** Returns the signals that wake up change feeds whenever data changes on this node. */
  public ChangeSignals signals() {
    return signals;
  }

  ActorRef<HintedHandoff.Command> hints() {
    return Objects.requireNonNull(hints);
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

  public HintStatistics hintStatistics() {
    return hintStatistics;
  }

  /** Returns a new map with the size of the live values of each replica and of the hint store. */
  Map<TableId, Long> liveBytes() {
    Map<TableId, Long> sizes = new HashMap<>();
    for (int range : router.replicas().keySet()) {
      router
          .statistics()
          .of(range)
          .ifPresent(one -> sizes.put(one.table(), one.statistics().bytes()));
    }
    if (hintStatistics.counts() != null) {
      List<TableId> tables = storage.tablesLike(HintStore.TABLE);
      sizes.put(tables.get(tables.size() - 1), hintStatistics.bytes());
    }
    return sizes;
  }

  int ownedRanges() {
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
