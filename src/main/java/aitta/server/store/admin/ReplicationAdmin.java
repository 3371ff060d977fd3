package aitta.server.store.admin;

import aitta.api.ReplicationReport;
import aitta.core.model.NodeId;
import aitta.core.ring.NextReplicaSet;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.ReplicationPlan;
import aitta.core.ring.Ring;
import aitta.server.cluster.membership.RingChange;
import aitta.server.cluster.membership.view.ClusterView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one request to show or set the replication plan.
 *
 * @param keeper applies a change, and returns the latest ring once other nodes have been notified
 */
record ReplicationAdmin(
    ClusterView view, NodeReports reports, Function<RingChange, CompletionStage<Ring>> keeper) {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationAdmin.class);

  ReplicationReport report() {
    return reportOn(view.knownRing());
  }

  CompletionStage<PlanOutcome> set(ReplicationPlan plan, boolean dryRun) {
    Ring ring = view.knownRing();
    Optional<String> refusal = ring.refusalOf(plan);
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(new PlanOutcome.Refused(refusal.get()));
    } else if (dryRun) {
      return CompletableFuture.completedFuture(outcome(plan, ring.withPlan(plan)));
    }
    LOG.info("Changing the replication plan from {} to {}", ring.plan(), plan);
    return keeper.apply(new RingChange.SetPlan(plan)).thenApply(kept -> outcome(plan, kept));
  }

  private PlanOutcome outcome(ReplicationPlan plan, Ring after) {
    if (after.plan().equals(plan)) {
      return new PlanOutcome.Accepted(reportOn(after));
    }
    String overruled =
        "another request has set the plan "
            + after.plan()
            + " at the same time; repeat this request to replace that plan";
    return new PlanOutcome.Refused(after.refusalOf(plan).orElse(overruled));
  }

  /** Compares the owners in {@code ring} with those that its plan assigns. */
  private ReplicationReport reportOn(Ring ring) {
    Map<NodeId, Integer> owned = new HashMap<>();
    Map<NodeId, Integer> planned = new HashMap<>();
    Map<NodeId, Integer> kept = new HashMap<>();
    int changing = 0;
    for (ReplicaSet set : ring.replicaSets()) {
      List<NodeId> target = ring.target().get(set.range());
      set.owners().forEach(node -> owned.merge(node, 1, Integer::sum));
      target.forEach(node -> planned.merge(node, 1, Integer::sum));
      target.stream().filter(set::isOwner).forEach(node -> kept.merge(node, 1, Integer::sum));
      changing += NextReplicaSet.in(ring, set).isPresent() ? 1 : 0;
    }
    double rangeBytes = averageRangeBytes(owned);
    List<ReplicationReport.Node> nodes = new ArrayList<>();
    for (NodeId id : Reports.reportedNodes(ring)) {
      int now = owned.getOrDefault(id, 0);
      int later = planned.getOrDefault(id, 0);
      int both = kept.getOrDefault(id, 0);
      long bytes = reports.of(id).bytes();
      nodes.add(
          new ReplicationReport.Node(
              id.value(),
              ring.entryOf(id).orElseThrow().member().zone(),
              Reports.regionName(ring, id),
              now,
              later - both,
              now - both,
              later,
              bytes,
              Math.round((double) bytes * both / Math.max(1, now) + rangeBytes * (later - both))));
    }
    return new ReplicationReport(
        ring.plan().toString(),
        ring.replicas(),
        ring.planVersion(),
        ring.plan().regions().stream()
            .map(region -> new ReplicationReport.Region(region.name(), region.replicas()))
            .toList(),
        nodes,
        ring.ranges(),
        changing,
        Math.round(
            rangeBytes * nodes.stream().mapToInt(ReplicationReport.Node::rangesToReceive).sum()),
        Reports.heldUpBy(view, ring, reports),
        warnings(ring, planned));
  }

  private double averageRangeBytes(Map<NodeId, Integer> owned) {
    List<NodeId> reporting = owned.keySet().stream().filter(view::isReachable).toList();
    return reporting.stream().mapToDouble(node -> reports.of(node).bytes()).sum()
        / Math.max(1, reporting.stream().mapToInt(owned::get).sum());
  }

  private List<String> warnings(Ring ring, Map<NodeId, Integer> planned) {
    List<String> warnings = new ArrayList<>();
    int before = view.knownRing().replicas();
    int n = ring.replicas();
    if (n > before && n > 3) {
      warnings.add(
          "With "
              + n
              + " replicas, a read with r=2 can miss a write with w=2, even if both are strict."
              + " Use 'quorum' instead of numbers in requests and bucket properties.");
    } else if (n < before && n < 3) {
      warnings.add(
          "With fewer than 3 replicas, strict quorums and strong buckets fail while any owner is down.");
    }
    int placed = ring.target().get(0).size();
    if (placed < n) {
      warnings.add(
          "There are nodes for only %s of the %s replicas. Add nodes, or change the plan."
              .formatted(placed, n));
    }
    List<String> idle =
        ring.members().values().stream()
            .filter(member -> !planned.containsKey(member.id()) && !ring.isLeaving(member.id()))
            .map(member -> member.id() + " (zone " + member.zone() + ")")
            .toList();
    if (!idle.isEmpty()) {
      warnings.add("The plan gives no ranges to " + String.join(", ", idle) + ".");
    }
    return warnings;
  }
}
