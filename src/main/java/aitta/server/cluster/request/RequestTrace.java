package aitta.server.cluster.request;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records the steps of one request with timestamps, and where it spent its time, in case the
 * request turns out to be slow. Only the first {@value #MAX_STEPS} steps are kept. This class is
 * thread-safe.
 */
public final class RequestTrace {
  private static final int MAX_STEPS = 48;

  /** A trace that records nothing. */
  public static final RequestTrace NONE = new RequestTrace(false);

  /** The latency of a request, divided by what the request was doing. */
  public record Times(long waitingNanos, long executingNanos, long replicatingNanos) {}

  private record Step(String what, @Nullable NodeId who, long afterNanos) {
    @Override
    public String toString() {
      return Math.round(afterNanos / 1e5) / 10.0 + " ms " + what + (who == null ? "" : " " + who);
    }
  }

  private static final long NOT_YET = -1;

  private final boolean hasSteps;
  private final long startNanos;
  private final List<Step> steps;
  private int leftOut;
  // For an eventual bucket: when each phase began, counted from startNanos.
  private long executionBegan = NOT_YET;
  private long replicationBegan = NOT_YET;
  // For a strong bucket: the durations that the leader has reported.
  private long leaderNanos;
  private long leaderReplicatingNanos;

  private RequestTrace(boolean hasSteps) {
    this.hasSteps = hasSteps;
    this.steps = hasSteps ? new ArrayList<>() : List.of();
    this.startNanos = hasSteps ? System.nanoTime() : 0;
  }

  /** Starts a trace now. */
  public static RequestTrace begin() {
    return new RequestTrace(true);
  }

  /** Starts a cheaper trace for a strong bucket, which records only {@link #leaderSpent}. */
  public static RequestTrace withoutSteps() {
    return new RequestTrace(false);
  }

  /** Records that a coordinator of an eventual bucket has started to work on the request. */
  public void beginExecuting() {
    if (hasSteps) {
      markPhase(false);
    }
  }

  /** Records that a write to an eventual bucket is now on its way to the other owners. */
  public void beginReplicating() {
    if (hasSteps) {
      markPhase(true);
    }
  }

  private synchronized void markPhase(boolean isReplicating) {
    if (!isReplicating) {
      executionBegan = System.nanoTime() - startNanos;
    } else if (replicationBegan == NOT_YET) {
      replicationBegan = System.nanoTime() - startNanos;
    }
  }

  /** Adds the times that the leader of a strong bucket has reported. */
  public void leaderSpent(long executingNanos, long replicatingNanos) {
    if (this != NONE) {
      synchronized (this) {
        leaderNanos += executingNanos;
        leaderReplicatingNanos += replicatingNanos;
      }
    }
  }

  /** Returns for how long leaders have executed the request. */
  public synchronized long leaderNanos() {
    return leaderNanos;
  }

  /**
   * Divides the latency of a request that has just ended. A request without a trace, such as a
   * listing, counts as executing from its admission on.
   *
   * @param queuedNanos the time until such a request was admitted; all of it if it was refused
   */
  public synchronized Times times(long nanos, long queuedNanos) {
    long executing = this == NONE ? nanos - queuedNanos : leaderNanos;
    long replicating = leaderReplicatingNanos;
    if (executionBegan != NOT_YET) {
      long end = System.nanoTime() - startNanos;
      replicating = replicationBegan == NOT_YET ? 0 : end - replicationBegan;
      executing = end - executionBegan - replicating;
    }
    executing = Math.max(0, Math.min(executing, nanos));
    replicating = Math.max(0, Math.min(replicating, nanos - executing));
    return new Times(nanos - executing - replicating, executing, replicating);
  }

  /**
   * Records a step of the request.
   *
   * @param what a description of the step; pass a constant, so that no string is built unless the
   *     trace is printed
   */
  public void add(String what, @Nullable NodeId who) {
    if (hasSteps) {
      append(new Step(what, who, System.nanoTime() - startNanos));
    }
  }

  private synchronized void append(Step step) {
    if (steps.size() < MAX_STEPS) {
      steps.add(step);
    } else {
      leftOut++;
    }
  }

  /** Formats the steps with the time since the start, such as {@code 0.1 ms asked n2, ...}. */
  @Override
  public synchronized String toString() {
    String text = steps.stream().map(Step::toString).collect(Collectors.joining(", "));
    return leftOut == 0 ? text : text + ", and " + leftOut + " more steps";
  }
}
