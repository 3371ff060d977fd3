package aitta.server.store.admin;

import aitta.api.ReplicationReport;
import aitta.core.ring.NextReplicaSet;
import aitta.core.ring.ReplicationPlan;
import aitta.core.ring.Ring;
import aitta.server.cluster.membership.RingChange;
import aitta.server.cluster.membership.view.ClusterView;
import java.util.ArrayList;
import java.util.List;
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
    if (refusal.isEmpty() && !dryRun) {
      refusal = new Forecast(view, reports, ring.withPlan(plan)).refusal();
    }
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
    Forecast forecast = new Forecast(view, reports, ring);
    long changing =
        ring.replicaSets().stream().filter(set -> NextReplicaSet.in(ring, set).isPresent()).count();
    return new ReplicationReport(
        ring.plan().toString(),
        ring.replicas(),
        ring.planVersion(),
        ring.plan().regions().stream()
            .map(region -> new ReplicationReport.Region(region.name(), region.replicas()))
            .toList(),
        forecast.nodes(),
        ring.ranges(),
        (int) changing,
        forecast.bytesToCopy(),
        Reports.heldUpBy(view, ring, reports),
        warnings(ring, forecast));
  }

  private List<String> warnings(Ring ring, Forecast forecast) {
    List<String> warnings = new ArrayList<>(forecast.warnings());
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
            .filter(member -> ring.target().stream().noneMatch(set -> set.contains(member.id())))
            .filter(member -> !ring.isLeaving(member.id()))
            .map(member -> member.id() + " (zone " + member.zone() + ")")
            .toList();
    if (!idle.isEmpty()) {
      warnings.add("The plan gives no ranges to " + String.join(", ", idle) + ".");
    }
    return warnings;
  }
}
