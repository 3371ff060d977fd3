package aitta.server.store.admin;

import aitta.api.ClusterReport;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Measures how long each state of this node has lasted, and logs each change. Not thread-safe. */
public final class StateTracker {
  private static final Logger LOG = LoggerFactory.getLogger(StateTracker.class);

  /** An intermittent state ends once its cause has been absent for this long. */
  static final Duration MAX_GAP = Duration.ofSeconds(10);

  /** The guardian actor and the disk monitor log these changes, because they know more. */
  static final Set<NodeState> LOGGED_AT_SOURCE =
      Set.of(NodeState.STARTING, NodeState.STOPPING, NodeState.DISK_FULL);

  private record Active(long sinceNanos, long seenNanos, String detail) {
    long seconds(long nowNanos) {
      return TimeUnit.NANOSECONDS.toSeconds(nowNanos - sinceNanos);
    }
  }

  private final Map<NodeState, Active> active = new EnumMap<>(NodeState.class);

  /**
   * Records an observation, and returns the states that the node is in.
   *
   * @param observed the {@linkplain ClusterReport.State#detail detail} of each state that applies.
   *     A changed detail is logged, so it must not contain a figure that keeps changing.
   */
  public List<ClusterReport.State> update(Map<NodeState, String> observed, long nowNanos) {
    for (NodeState state : NodeState.values()) {
      Active before = active.get(state);
      String detail = observed.get(state);
      if (detail != null) {
        long since = before == null ? nowNanos : before.sinceNanos();
        active.put(state, new Active(since, nowNanos, detail));
        if (before == null || !before.detail().equals(detail)) {
          // The states of the whole cluster follow from an operator's command.
          boolean isFault =
              state.is(NodeState.Trait.CRITICAL) && !state.is(NodeState.Trait.CLUSTER_WIDE);
          log(state, isFault ? Level.WARN : Level.INFO, "applies: this node " + detail);
        }
      } else if (before != null
          && (!state.is(NodeState.Trait.INTERMITTENT)
              || nowNanos - before.seenNanos() >= MAX_GAP.toNanos())) {
        active.remove(state);
        log(state, Level.INFO, "has ended after " + before.seconds(nowNanos) + " s");
      }
    }
    return active.entrySet().stream()
        .map(one ->
            new ClusterReport.State(
                one.getKey().label(), one.getValue().seconds(nowNanos), one.getValue().detail()))
        .toList();
  }

  private static void log(NodeState state, Level level, String change) {
    if (!LOGGED_AT_SOURCE.contains(state)) {
      LOG.atLevel(level).log("The state {} {}", state.label(), change);
    }
  }
}
