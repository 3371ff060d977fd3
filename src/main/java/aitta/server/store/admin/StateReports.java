package aitta.server.store.admin;

import aitta.api.ClusterReport;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.server.cluster.control.Topic;
import aitta.server.cluster.control.Topic.Codec;
import aitta.server.cluster.control.Topic.Empty;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.message.NodeReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Knows the {@linkplain NodeState states} of all nodes. This class is thread-safe.
 *
 * <p>A node announces its states when they change, and repeats that while it has any. Announcements
 * expire, so a lost one is harmless, and a healthy cluster sends none. They are separate from the
 * {@link NodeReport}, which a node with a stalled disk cannot build. A node that is starting or
 * runs release 2.1.0 announces nothing, and has only its {@linkplain #evident evident} states.
 */
public final class StateReports {
  public static final Topic<Announcement, Empty> TOPIC =
      new Topic<>("states", Codec.json(Announcement.class), Codec.empty("{}"));

  /** How long a node that has announced its stop may stay away before that is critical. */
  static final Duration RESTART_TIME = Duration.ofMinutes(5);

  public record Announcement(String node, List<ClusterReport.State> states) {}

  private record Received(List<ClusterReport.State> states, long atNanos) {}

  private record Seen(Phase phase, boolean isReachable, long sinceNanos, boolean hasDrained) {}

  private final LongSupplier nanos;
  private final Map<String, Received> announced = new HashMap<>();
  private final Map<NodeId, Seen> seen = new HashMap<>();

  StateReports(LongSupplier nanos) {
    this.nanos = nanos;
  }

  public synchronized void put(Announcement received) {
    long now = nanos.getAsLong();
    announced.values().removeIf(one -> now - one.atNanos() > NodeReports.FRESH_NANOS);
    announced.put(received.node(), new Received(List.copyOf(received.states()), now));
  }

  /**
   * Records each node's phase and reachability. Call this method whenever they may have changed.
   */
  public synchronized void observe(ClusterView view, Function<NodeId, Phase> phases) {
    seen.keySet().retainAll(view.peers().keySet());
    for (NodeId node : view.peers().keySet()) {
      Phase phase = phases.apply(node);
      boolean isReachable = view.isReachable(node);
      Seen before = seen.get(node);
      if (before == null || before.phase() != phase || before.isReachable() != isReachable) {
        // A node that returns and then crashes has not announced that second stop.
        boolean isGoing =
            before != null && before.hasDrained() && (before.isReachable() || !isReachable);
        boolean hasDrained = phase == Phase.DRAINING || (phase == Phase.UNKNOWN && isGoing);
        seen.put(node, new Seen(phase, isReachable, nanos.getAsLong(), hasDrained));
      }
    }
  }

  /** Returns whether a node drained before it became unreachable, within {@link #RESTART_TIME}. */
  synchronized boolean mayBeRestarting(NodeId node) {
    Seen last = seen.get(node);
    return last != null
        && last.hasDrained()
        && nanos.getAsLong() - last.sinceNanos() < RESTART_TIME.toNanos();
  }

  /** Returns the states of a reachable node, given its latest status report. */
  synchronized List<ClusterReport.State> of(ClusterView view, NodeId node, NodeReport report) {
    long now = nanos.getAsLong();
    Seen last = seen.getOrDefault(node, new Seen(Phase.SERVING, true, now, false));
    Received received = announced.get(node.value());
    List<ClusterReport.State> states = new ArrayList<>();
    // While the phase is unknown, an announcement may be from before the node's restart.
    if (received != null
        && now - received.atNanos() <= NodeReports.FRESH_NANOS
        && last.phase() != Phase.UNKNOWN) {
      states.addAll(received.states());
    }
    long phaseSeconds = TimeUnit.NANOSECONDS.toSeconds(now - last.sinceNanos());
    evident(view, node, last.phase(), report)
        .forEach((state, detail) -> {
          if (!state.isAmong(states)) {
            long seconds = NodeState.PHASES.contains(state) ? phaseSeconds : 0;
            states.add(new ClusterReport.State(state.label(), seconds, detail));
          }
        });
    return states;
  }

  /** Returns the states that any node can derive without an announcement, with their details. */
  public static Map<NodeState, String> evident(
      ClusterView view, NodeId node, Phase phase, NodeReport report) {
    Map<NodeState, String> states = new EnumMap<>(NodeState.class);
    states.putAll(
        switch (phase) {
          case SERVING -> Map.of();
          case WARMING_UP -> Map.of(NodeState.WARMING_UP, phase.description());
          case SLOW_DISK -> Map.of(NodeState.DISK_SLOW, phase.description());
          case DRAINING -> Map.of(NodeState.DRAINING, phase.description());
          case UNKNOWN -> Map.of(NodeState.STARTING, phase.description());
        });
    if (report.diskFull()) {
      states.put(NodeState.DISK_FULL, "has a full disk");
    }
    if (report.catchingUp() > 0) {
      states.put(NodeState.CATCHING_UP, "is catching up");
    }
    // A node that is outside itself cannot tell which of the others are members.
    List<NodeId> outsiders = view.outsiders();
    if (outsiders.contains(node)
        && (node.equals(view.self()) || !outsiders.contains(view.self()))) {
      states.put(NodeState.OUTSIDER, "serves outside Pekko Cluster");
    }
    Ring ring = view.knownRing();
    if (ring.members().containsKey(node) && ring.regionOf(node).isEmpty()) {
      String zone = ring.entryOf(node).orElseThrow().member().zone();
      states.put(
          NodeState.NO_REGION,
          "gets no ranges, because no region of the plan matches its zone " + zone);
    }
    return states;
  }
}
