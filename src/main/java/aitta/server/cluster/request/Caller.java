package aitta.server.cluster.request;

import aitta.api.ClientName;
import aitta.core.model.NodeId;
import aitta.server.support.memory.Permit;
import aitta.server.support.memory.ReplySizes;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client that sent a request.
 *
 * @param isWaiting returns whether the client is still waiting for the outcome; may be called on
 *     any thread and must not block. A coordinator checks this after determining which versions a
 *     write replaces, so that a write that the client has abandoned never replaces newer data.
 * @param deadlineNanos when the request's timeout ends, on the node's monotonic clock. If it is
 *     empty, the timeout starts when an actor receives the request
 * @param client describes the client for reports; null if the request is not to be reported
 * @param reply takes over the memory of a large result from the engine, if the caller needs that
 */
public record Caller(
    RequestTrace trace,
    BooleanSupplier isWaiting,
    OptionalLong deadlineNanos,
    @Nullable Supplier<ClientName> client,
    @Nullable Permit reply) {
  /** The caller of requests that this node issues itself. It always waits for the outcome. */
  public static final Caller THIS_NODE = new Caller(RequestTrace.NONE, () -> true);

  public Caller(RequestTrace trace, BooleanSupplier isWaiting) {
    this(trace, isWaiting, null);
  }

  public Caller(
      RequestTrace trace, BooleanSupplier isWaiting, @Nullable Supplier<ClientName> client) {
    this(trace, isWaiting, OptionalLong.empty(), client, null);
  }

  /** Returns a copy with the given trace. */
  public Caller with(RequestTrace other) {
    return new Caller(other, isWaiting, deadlineNanos, client, reply);
  }

  /** Returns a copy with the given deadline. */
  public Caller until(long nanos) {
    return new Caller(trace, isWaiting, OptionalLong.of(nanos), client, reply);
  }

  /** Returns a copy that keeps a large result under a permit of the account for replies. */
  public Caller keepingReplyIn(Permit permit) {
    return new Caller(trace, isWaiting, deadlineNanos, client, permit);
  }

  /**
   * Counts a result for the caller. An engine calls this method before it frees its own
   * reservation, which would otherwise go to the next read while the result is still in memory.
   */
  public void keepReply(long bytes) {
    if (reply != null && bytes > ReplySizes.FREE) {
      reply.forceGrow(bytes);
    }
  }

  /**
   * Records the steps of one request with timestamps, and where it spent its time, in case the
   * request turns out to be slow. Only the first {@value #MAX_STEPS} steps are kept. This class is
   * thread-safe.
   */
  public static final class RequestTrace {
    private static final int MAX_STEPS = 48;
    private static final int FIRST_ROOM = 8;

    /** A trace that records nothing. */
    public static final RequestTrace NONE = new RequestTrace(0);

    /** The latency of a request, divided by what the request was doing. */
    public record Times(long waitingNanos, long executingNanos, long replicatingNanos) {}

    private static final long NOT_YET = -1;

    private final boolean hasSteps;
    private final long startNanos;
    private String[] what;
    private NodeId[] who;
    private long[] when;
    private int steps;
    private int leftOut;
    // For an eventual bucket: when each phase began, counted from startNanos.
    private long executionBegan = NOT_YET;
    private long replicationBegan = NOT_YET;
    // For a strong bucket: the durations that the leader has reported.
    private long leaderNanos;
    private long leaderReplicatingNanos;

    private RequestTrace(int room) {
      hasSteps = room > 0;
      if (hasSteps) {
        what = new String[room];
        who = new NodeId[room];
        when = new long[room];
      }
      startNanos = hasSteps ? System.nanoTime() : 0;
    }

    /** Starts a trace now. */
    public static RequestTrace begin() {
      return new RequestTrace(FIRST_ROOM);
    }

    /** Starts a cheaper trace for a strong bucket, which records only {@link #leaderSpent}. */
    public static RequestTrace withoutSteps() {
      return new RequestTrace(0);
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
     * @param who the node that the step concerns, or null
     */
    public void add(String what, NodeId who) {
      if (hasSteps) {
        append(what, who, System.nanoTime());
      }
    }

    private synchronized void append(String text, NodeId node, long now) {
      if (steps == MAX_STEPS) {
        leftOut++;
        return;
      }
      if (steps == what.length) {
        int room = Math.min(MAX_STEPS, steps * 2);
        what = Arrays.copyOf(what, room);
        who = Arrays.copyOf(who, room);
        when = Arrays.copyOf(when, room);
      }
      what[steps] = text;
      who[steps] = node;
      when[steps] = now;
      steps++;
    }

    /** Formats the steps with the time since the start, such as {@code 0.1 ms asked n2, ...}. */
    @Override
    public synchronized String toString() {
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < steps; i++) {
        text.append(i == 0 ? "" : ", ")
            .append(Math.round((when[i] - startNanos) / 1e5) / 10.0)
            .append(" ms ")
            .append(what[i]);
        if (who[i] != null) {
          text.append(' ').append(who[i]);
        }
      }
      return leftOut == 0 ? text.toString() : text + ", and " + leftOut + " more steps";
    }
  }
}
