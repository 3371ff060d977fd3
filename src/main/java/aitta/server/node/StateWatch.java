package aitta.server.node;

import aitta.api.ClusterReport;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.Ring;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.Readiness;
import aitta.server.cluster.peer.Phases;
import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.store.admin.NodeReports;
import aitta.server.store.admin.NodeState;
import aitta.server.store.admin.Reports;
import aitta.server.store.admin.StateReports;
import aitta.server.store.admin.StateTracker;
import aitta.server.support.throttle.HeapPressure;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads this node's {@linkplain NodeState states} from its components, and announces them to the
 * other nodes. It never waits for the disk. This class is thread-safe.
 */
final class StateWatch {
  static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final int MAX_NAMED_SETTINGS = 8;

  private final NodeContext node;
  private final DataPlane data;
  private final AdmissionQueue admission;
  private final HeapPressure heap;
  private final StateTracker tracker = new StateTracker();
  private List<String> announced = List.of(); // the details of the states
  private long announcedNanos;

  StateWatch(NodeContext node, DataPlane data, AdmissionQueue admission) {
    this.node = node;
    this.data = data;
    this.admission = admission;
    heap = HeapPressure.ofThisJvm(data.clock()::nanos);
  }

  /** Observes the node, and returns its states. */
  synchronized List<ClusterReport.State> update() {
    DataWiring actors = data.actors();
    Map<NodeState, String> observed = new EnumMap<>(NodeState.class);
    Readiness readiness = node.readiness().get();
    if (readiness.equals(Readiness.STOPPING)) {
      observed.put(NodeState.STOPPING, "is stopping");
    } else if (!readiness.ready()) {
      observed.put(NodeState.STARTING, "is not ready: " + readiness.reason());
    }
    if (actors != null) {
      ClusterView view = node.view().get();
      Phases phases = actors.shared.peers().phases();
      NodeReports reports = actors.admin.reports();
      actors.observePhases();
      observed.putAll(
          StateReports.evident(view, view.self(), phases.own(), reports.of(view.self())));
      if (!data.opened().toCompletableFuture().isDone()) {
        observed.remove(NodeState.WARMING_UP); // The warm-up begins after the replay.
      }
    }
    for (NodeState state : NodeState.values()) {
      String detail = actors == null ? null : detail(state, actors);
      if (detail != null) {
        observed.put(state, detail);
      }
    }
    List<ClusterReport.State> states = tracker.update(observed, data.clock().nanos());
    if (actors != null) {
      announce(states, actors);
    }
    return states;
  }

  /** Returns the detail of a state that only this node can see, or null if it does not apply. */
  private @Nullable String detail(NodeState state, DataWiring actors) {
    ClusterView view = node.view().get();
    Ring ring = view.knownRing();
    Phases phases = actors.shared.peers().phases();
    return switch (state) {
      case STOPPING, STARTING, DRAINING, WARMING_UP, DISK_FULL, CATCHING_UP, OUTSIDER, NO_REGION ->
          null; // These follow from the readiness, or are evident.
      case DISK_SLOW -> when(phases.hasSlowDisk(), "has a stalled disk");
      case AWAITING_TRANSFERS -> actors.drain.awaitedTransfers();
      case NO_QUORUMS ->
          when(
              node.readiness().get().ready()
                  && !actors.shared.owners().formQuorums(phases::isKnown),
              "reaches too few owners for the default quorums");
      case STORAGE_STALLED ->
          when(data.load().isStorageStalled(), "has replicas that wait for the disk");
      case RESUMING ->
          when(
              admission.wouldExpire(node.settings().request().timeout()),
              "is resuming after a pause");
      case SATURATED ->
          when(admission.statistics().queued() > 0, "has requests that wait for admission");
      case HEAP_FULL -> when(heap.isHigh(), "refuses large copies because its heap is nearly full");
      case RECOVERING ->
          when(
              node.directory().isCopied() || node.directory().isIncomplete(),
              "is recovering from a restored or damaged data directory");
      case JOINING -> when(Reports.isJoining(ring, view.self()), "waits for its first range");
      case LEAVING -> when(ring.isLeaving(view.self()), "is leaving the cluster");
      case STOP_RESERVED ->
          when(data.reservation().isGranted(), "counts as stopped for 'aitta ok-to-stop'");
      case BACKING_UP ->
          when(actors.admin.backups().oneTime().isRunning(), "is writing a one-time backup");
      case SCRUBBING -> when(actors.scrubber().isRunning(), "is verifying its files");
      case DELETING ->
          when(actors.store.deletions().statistics().used() > 0, "is deleting keys by prefix");
      case MOVING_RANGES -> when(areRangesMoving(ring), "has ranges that must change owners");
      case BUCKET_CLOSED ->
          when(
              !node.buckets().snapshot().closed().isEmpty(),
              "refuses requests to a bucket whose consistency is being changed");
      case UNFINALIZED ->
          when(
              !view.level().includes(FeatureLevel.NEWEST),
              "still uses the formats of feature level " + view.level().number());
      case LOG_LEVEL_CHANGED -> changedSettings(true);
      case RATES_CHANGED -> changedSettings(false);
    };
  }

  private static @Nullable String when(boolean applies, String detail) {
    return applies ? detail : null;
  }

  private static boolean areRangesMoving(Ring ring) {
    List<List<NodeId>> target = ring.target();
    return IntStream.range(0, ring.ranges())
        .anyMatch(
            i -> !Set.copyOf(target.get(i)).equals(Set.copyOf(ring.replicaSetOf(i).owners())));
  }

  /** Omits the values, which only an administrator may read. */
  private @Nullable String changedSettings(boolean isLogLevel) {
    String changed =
        node.runtimeSettings().overriddenKeys().stream()
            .filter(key -> key.startsWith(RuntimeSetting.LOG_LEVEL.key()) == isLogLevel)
            .limit(MAX_NAMED_SETTINGS)
            .collect(Collectors.joining(", "));
    return when(!changed.isEmpty(), "overrides the configured value of " + changed);
  }

  private void announce(List<ClusterReport.State> states, DataWiring actors) {
    Owners owners = actors.shared.owners();
    StateReports.Announcement own = new StateReports.Announcement(owners.self().value(), states);
    actors.admin.reports().states().put(own);
    long now = data.clock().nanos();
    List<String> details = states.stream().map(ClusterReport.State::detail).toList();
    if (!details.equals(announced)
        || (!states.isEmpty() && now - announcedNanos >= NodeReports.INTERVAL.toNanos())) {
      announced = details;
      announcedNanos = now;
      owners.otherMembers().stream()
          .filter(owners::isReachable)
          .forEach(peer -> actors.control.tell(peer, StateReports.TOPIC, own));
    }
  }
}
