package aitta.server.store.admin;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.peer.message.NodeReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Stores the latest status report from each node. This class is thread-safe. */
public final class NodeReports {
  /** How often each node sends its report. */
  public static final Duration INTERVAL = Duration.ofSeconds(2);

  static final long FRESH_NANOS = INTERVAL.multipliedBy(3).toNanos();
  private static final NodeReport NONE =
      new NodeReport(
          0, 0, 0, Map.of(), Map.of(), 0, false, 0, List.of(), 0, "", "", 0, 0, 0, List.of(), 0, 0,
          0, Map.of());

  private record Received(NodeReport report, long atNanos) {}

  private final LongSupplier nanos;
  private final Map<NodeId, Received> newest = new ConcurrentHashMap<>();
  private final StateReports states;

  /**
   * Creates an empty set of reports.
   *
   * @param nanos a monotonic clock, in nanoseconds
   */
  public NodeReports(LongSupplier nanos) {
    this.nanos = nanos;
    states = new StateReports(nanos);
  }

  public void put(NodeId node, NodeReport report) {
    newest.put(node, new Received(report, nanos.getAsLong()));
  }

  public StateReports states() {
    return states;
  }

  /** Returns the latest report from a node, or an empty report if none has arrived. */
  public NodeReport of(NodeId node) {
    Received received = newest.get(node);
    return received == null ? NONE : received.report();
  }

  /**
   * Estimates how stale each node's replicas are. A node's score is the number of hints held for
   * it, plus the number of its anti-entropy comparisons that are still pending after an outage. A
   * node that was down must compare its replicas with all other nodes, so it scores highest.
   */
  public Map<NodeId, Long> staleness(ClusterView view) {
    Map<NodeId, Long> lacking = hintCounts(view);
    for (NodeId node : view.peers().keySet()) {
      of(node)
          .toCompare()
          .forEach((partner, count) -> {
            lacking.merge(partner, count, Long::sum);
            lacking.merge(node, count, Long::sum);
          });
    }
    return lacking;
  }

  /**
   * Counts the hints held for each node, that is, the versions that the node is known to be
   * missing. The local node's count is raised by one while a reachable peer has not reported
   * recently. That peer may have been partitioned until just now, and may hold hints for the local
   * node.
   */
  public Map<NodeId, Long> hintCounts(ClusterView view) {
    Map<NodeId, Long> lacking = new HashMap<>();
    for (NodeId node : view.peers().keySet()) {
      of(node).hintsFor().forEach((target, count) -> lacking.merge(target, count, Long::sum));
    }
    if (view.peers().keySet().stream().anyMatch(node -> isSilent(node, view))) {
      lacking.merge(view.self(), 1L, Long::sum);
    }
    lacking.values().removeIf(count -> count == 0);
    return lacking;
  }

  /** Returns the nodes for which a reachable node holds hints. */
  public Set<NodeId> hintTargets(ClusterView view) {
    return view.peers().keySet().stream()
        .filter(view::isReachable)
        .flatMap(node -> of(node).hintsFor().entrySet().stream())
        .filter(hints -> hints.getValue() > 0)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Returns whether any node has reported that it stores a Raft log. */
  public boolean anyNodeHasRaftLogs() {
    return newest.values().stream().anyMatch(received -> received.report().logs() > 0);
  }

  private boolean isSilent(NodeId node, ClusterView view) {
    Received received = newest.get(node);
    return !node.equals(view.self())
        && view.isReachable(node)
        && (received == null || nanos.getAsLong() - received.atNanos() > FRESH_NANOS);
  }
}
