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

/** Keeps the last status report of each node. Safe for use by many threads. */
public final class NodeReports {
  /** Interval of the reports. */
  public static final Duration INTERVAL = Duration.ofSeconds(2);

  private static final long FRESH_NANOS = INTERVAL.multipliedBy(3).toNanos();
  private static final NodeReport NONE =
      new NodeReport(0, 0, 0, Map.of(), Map.of(), 0, false, 0, List.of(), 0);

  private record Said(NodeReport report, long atNanos) {}

  private final LongSupplier nanos;
  private final Map<NodeId, Said> newest = new ConcurrentHashMap<>();

  /**
   * @param nanos monotonic clock in ns
   */
  public NodeReports(LongSupplier nanos) {
    this.nanos = nanos;
  }

  public void put(NodeId node, NodeReport report) {
    newest.put(node, new Said(report, nanos.getAsLong()));
  }

  /** Last report of a node; all zeros if there is none. */
  public NodeReport of(NodeId node) {
    Said said = newest.get(node);
    return said == null ? NONE : said.report();
  }

  /**
   * How much each node may lack: hints for it, and ranges that it has to compare with others since
   * one of them was away. The one that was away has to compare with all others, so it counts most.
   */
  public Map<NodeId, Long> lacking(ClusterView view) {
    Map<NodeId, Long> lacking = hinted(view);
    for (NodeId node : view.peers().keySet()) {
      of(node)
          .toCompare()
          .forEach(
              (partner, count) -> {
                lacking.merge(partner, count, Long::sum);
                lacking.merge(node, count, Long::sum);
              });
    }
    return lacking;
  }

  /**
   * Counts the hints for each node, which are versions that it lacks. This node counts as lacking
   * something, too, while a reachable node has sent no recent report: it may have just been cut off
   * itself.
   */
  public Map<NodeId, Long> hinted(ClusterView view) {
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

  /** Nodes that a reachable node keeps hints for. */
  public Set<NodeId> awaited(ClusterView view) {
    return view.peers().keySet().stream()
        .filter(view::isReachable)
        .flatMap(node -> of(node).hintsFor().entrySet().stream())
        .filter(hints -> hints.getValue() > 0)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Whether any node has the log of a range. */
  public boolean haveLogs() {
    return newest.values().stream().anyMatch(said -> said.report().logs() > 0);
  }

  private boolean isSilent(NodeId node, ClusterView view) {
    Said said = newest.get(node);
    return !node.equals(view.self())
        && view.isReachable(node)
        && (said == null || nanos.getAsLong() - said.atNanos() > FRESH_NANOS);
  }
}
