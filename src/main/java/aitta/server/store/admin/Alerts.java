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
      List<ClusterReport.Node> nodes,
      List<HeldUpBy> heldUpBy) {
    List<Alert> all = new ArrayList<>();
    Forecast forecast = new Forecast(view, reports, view.knownRing());
    for (ClusterReport.Node node : nodes) {
      NodeId id = new NodeId(node.id());
      if (node.status() == ClusterReport.Status.UNREACHABLE) {
        String remedy =
            node.start() == null
                ? "start it or check the network."
                : "restart it with: " + node.start();
        all.add(critical("unreachable", node.id(), "Node " + id + " cannot be reached; " + remedy));
      }
      if (isServing(view, id)) {
        addConditions(node, forecast.mibToRefill(id), all);
        if (reports.hasSlowDisk(id)) {
          String text = "The disk of %s is slow or hangs, so other owners do its work. Check it.";
          all.add(critical(Alert.DISK_SLOW, node.id(), text.formatted(id)));
        }
        all.addAll(reports.of(id).alerts());
      }
    }
    // A node that is outside itself cannot tell which of the others are members.
    for (NodeId id :
        view.outsiders().contains(view.self()) ? List.of(view.self()) : view.outsiders()) {
      String text =
          "Node %s serves outside Pekko Cluster, and joins once all nodes are reachable. If it still does not, restart it.";
      all.add(warning("outsider", id.value(), text.formatted(id)));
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

  private static void addConditions(ClusterReport.Node node, long mibToRefill, List<Alert> all) {
    String id = node.id();
    if (node.diskFull()) {
      String text = "The disk of %s is full. The node refuses new data until you free some space.";
      all.add(critical("disk-full", id, text.formatted(id)));
    }
    if (node.catchingUp() > 0) {
      String text =
          "Node %s is catching up in %d of its ranges%s. That needs no action while it makes progress; otherwise see the troubleshooting guide.";
      String left = mibToRefill > 0 ? ", with about " + mibToRefill + " MiB left to copy" : "";
      all.add(warning("catching-up", id, text.formatted(id, node.catchingUp(), left)));
    }
    if (node.region() == null) {
      String text = "Node %s gets no ranges, because no region of the plan matches its zone %s.";
      all.add(warning("no-region", id, text.formatted(id, node.zone())));
    }
  }

  private static boolean lacksMajority(ClusterView view, ReplicaSet set) {
    return set.owners().stream().filter(id -> isServing(view, id)).count()
        <= set.owners().size() / 2;
  }

  private static boolean isServing(ClusterView view, NodeId node) {
    return view.isReachable(node) && !view.knownRing().isRemoved(node);
  }
}
