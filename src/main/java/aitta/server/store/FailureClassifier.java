package aitta.server.store;

import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.support.metrics.FailureCause;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides whose fault the failure of a request is, for all protocols and both engines. The cluster
 * promises to serve a request that needs at most a majority of the replicas, and that leaves them
 * at least half of the default timeout. A request has less if its client chose a short timeout, or
 * if it waited for admission behind its tenant's other requests.
 *
 * @param defaultTimeout the setting {@code request.timeout}
 * @param replicas the replication factor
 */
record FailureClassifier(Duration defaultTimeout, int replicas) {
  /**
   * Returns why a request has failed. The result is null for a success and for a deliberate
   * refusal, such as that of a quota or of load shedding. The front ends report internal errors.
   *
   * @param given what was left of the timeout when the request was submitted
   * @param isOverdue whether the outcome came after the timeout
   */
  @Nullable FailureCause of(Request request, Outcome outcome, Duration given, boolean isOverdue) {
    if (outcome instanceof Outcome.BatchRefused batch) {
      return of(request, batch.outcome(), given, isOverdue);
    }
    if (outcome instanceof Outcome.QuorumNotMet few) {
      if (few.detail().contains(Outcome.QuorumNotMet.STILL_WORKING)) {
        return FailureCause.BUSY;
      }
      boolean isDemanding =
          exceedsMajority(request, few) || few.detail().contains(Outcome.QuorumNotMet.GAVE_WAY);
      return isDemanding ? FailureCause.DEMANDING : ofUnanswered(given);
    }
    // Where an HTTP request would fail as busy, a Redis command waits beyond its timeout.
    boolean hasWaited =
        isOverdue
            && outcome instanceof Outcome.CommandsDone
            && request instanceof Request.RunCommands commands
            && commands.waiter() == null;
    return hasWaited || outcome instanceof Outcome.Busy ? FailureCause.BUSY : null;
  }

  /**
   * Returns why a listing or a new feed is incomplete. A busy leader refuses these without a
   * reason, so a leader that can be expected to exist is presumed to be busy.
   *
   * @param expectsLeaders whether the bucket is strong, and this node reaches majorities
   */
  FailureCause ofIncomplete(Duration given, boolean expectsLeaders) {
    FailureCause cause = ofUnanswered(given);
    return expectsLeaders && cause == FailureCause.UNAVAILABLE ? FailureCause.BUSY : cause;
  }

  private FailureCause ofUnanswered(Duration given) {
    return given.multipliedBy(2).compareTo(defaultTimeout) < 0
        ? FailureCause.DEMANDING
        : FailureCause.UNAVAILABLE;
  }

  private boolean exceedsMajority(Request request, Outcome.QuorumNotMet few) {
    ConsistencyLevel level = ConsistencyLevel.QUORUM;
    if (request instanceof Request.Read read) {
      level = read.r();
    } else if (request instanceof Request.Write write) {
      level = write.w();
    }
    // A strong bucket requires a majority, whatever the request asks for.
    return Math.min(level.of(replicas), few.required()) > ConsistencyLevel.QUORUM.of(replicas);
  }
}
