package aitta.server.store.admin;

import static aitta.api.Alert.critical;
import static aitta.api.Alert.warning;

import aitta.api.Alert;
import aitta.api.ClusterReport;
import aitta.api.HeldUpBy;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.membership.view.ClusterView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Builds the one list of conditions that need an operator. A condition that only the affected node
 * can detect, such as a failing backup, arrives as an alert in that node's status report.
 */
final class Alerts {
  private Alerts() {}

  /** Returns the alerts, critical ones first. The reports of unreachable nodes are ignored. */
  static List<Alert> of(
      ClusterView view,
      NodeReports reports,
      Forecast forecast,
      List<ClusterReport.Node> nodes,
      List<HeldUpBy> heldUpBy) {
    List<Alert> all = new ArrayList<>();
    for (ClusterReport.Node node : nodes) {
      NodeId id = new NodeId(node.id());
      if (node.status() == ClusterReport.Status.UNREACHABLE) {
        String remedy =
            node.start() == null
                ? "start it or check the network."
                : "restart it with: " + node.start();
        String text = "Node " + id + " cannot be reached; " + remedy;
        all.add(
            reports.states().mayBeRestarting(id)
                ? warning("unreachable", node.id(), text)
                : critical("unreachable", node.id(), text));
      }
      if (isServing(view, id)) {
        all.addAll(NodeState.alerts(node.id(), node.states()));
        all.addAll(reports.of(id).alerts());
      }
    }
    long failing =
        view.knownRing().replicaSets().stream().filter(set -> lacksMajority(view, set)).count();
    if (failing > 0) {
      String text =
          "Strict quorums and strong buckets fail in %d of %d ranges, which have no reachable majority of owners.";
      all.add(critical("no-majority", "", text.formatted(failing, view.knownRing().ranges())));
    }
    // Every new owner catches up briefly, and that has an alert of its own.
    heldUpBy.stream()
        .filter(one -> one.reason() != HeldUpBy.Reason.CATCHING_UP)
        .forEach(one -> all.add(warning("handoff-blocked", one.node(), one.describeMoves())));
    all.addAll(forecast.alerts());
    return all.stream().distinct().sorted(Comparator.comparing(Alert::severity)).toList();
  }

  private static boolean lacksMajority(ClusterView view, ReplicaSet set) {
    return set.owners().stream().filter(id -> isServing(view, id)).count()
        <= set.owners().size() / 2;
  }

  static boolean isServing(ClusterView view, NodeId node) {
    return view.isReachable(node) && !view.knownRing().isRemoved(node);
  }
}
