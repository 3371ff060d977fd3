package aitta.server.store.admin;

import aitta.api.MissingNode;
import aitta.api.StopReport;
import aitta.server.support.concurrent.Stages;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records that this node has permission to stop, so that no other node's check counts on it. The
 * reservation is kept in memory, and therefore ends with the stop. This class is thread-safe.
 *
 * <p>A node registers a claim before it surveys the others. If A and B claim concurrently, at least
 * one survey therefore finds the other node's claim. The lower id has priority, so that the two do
 * not keep refusing each other: the survey of A aborts the claim of B, unless it is already
 * granted. This is wound-wait (Rosenkrantz et al., 1978).
 */
public final class StopReservation {
  private final String self;
  private final Set<Object> claims = new HashSet<>(); // one for each request in progress
  private boolean isGranted;

  public StopReservation(String self) {
    this.self = self;
  }

  /**
   * Reserves the stop if a check succeeds. A refusal does not end an earlier reservation.
   *
   * @param check surveys the other nodes with this node as the claimant
   */
  CompletionStage<StopReport> claim(Supplier<CompletionStage<StopReport>> check) {
    Object claim = new Object();
    synchronized (this) {
      claims.add(claim);
    }
    return Stages.start(check)
        .thenApply(report -> decide(claim, report))
        .whenComplete((report, failure) -> withdraw(claim));
  }

  private synchronized StopReport decide(Object claim, StopReport report) {
    if (!withdraw(claim)) {
      return refusal(self, self + " has yielded to a concurrent request", report.missing());
    }
    isGranted |= report.ok();
    return report;
  }

  private synchronized boolean withdraw(Object claim) {
    return claims.remove(claim);
  }

  public synchronized boolean isGranted() {
    return isGranted;
  }

  synchronized void cancel() {
    claims.clear();
    isGranted = false;
  }

  /**
   * Returns why a survey must not count on this node, or null if it may.
   *
   * @param claimant the node that claims a stop with this survey; empty if there is none
   */
  synchronized @Nullable String respondTo(String claimant) {
    if (isGranted) {
      return "is about to stop (if not, run 'aitta ok-to-stop " + self + " --cancel')";
    }
    if (!claimant.isEmpty() && claimant.compareTo(self) < 0) {
      claims.clear();
    }
    return claims.isEmpty() ? null : "is asking to stop";
  }

  static StopReport refusal(String node, String why, List<MissingNode> missing) {
    return new StopReport(node, false, List.of(new StopReport.Obstacle(List.of(), why)), missing);
  }
}
