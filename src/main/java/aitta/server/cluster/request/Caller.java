package aitta.server.cluster.request;

import aitta.core.model.NodeId;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * The client that sent a request.
 *
 * @param isWaiting returns whether the client is still waiting for the outcome; may be called on
 *     any thread and must not block. A coordinator checks this after determining which versions a
 *     write replaces, so that a write that the client has abandoned never replaces newer data.
 * @param deadlineNanos when the request's timeout ends, on the node's monotonic clock. If it is
 *     empty, the timeout starts when an actor receives the request
 */
public record Caller(RequestTrace trace, BooleanSupplier isWaiting, OptionalLong deadlineNanos) {
  /** The caller of requests that this node issues itself. It always waits for the outcome. */
  public static final Caller THIS_NODE = new Caller(RequestTrace.NONE, () -> true);

  public Caller(RequestTrace trace, BooleanSupplier isWaiting) {
    this(trace, isWaiting, OptionalLong.empty());
  }

  /** Returns a copy with the given deadline. */
  public Caller until(long nanos) {
    return new Caller(trace, isWaiting, OptionalLong.of(nanos));
  }

  /**
   * Records the steps of one request with timestamps, for the slow request log. Only the first
   * {@value #MAX_STEPS} steps are kept. This class is thread-safe.
   */
  public static final class RequestTrace {
    private static final int MAX_STEPS = 48;
    private static final int FIRST_ROOM = 8;

    /** A trace that records nothing. */
    public static final RequestTrace NONE = new RequestTrace(0);

    private final long startNanos;
    private String[] what;
    private NodeId[] who;
    private long[] when;
    private int steps;
    private int leftOut;

    private RequestTrace(int room) {
      startNanos = System.nanoTime();
      what = new String[room];
      who = new NodeId[room];
      when = new long[room];
    }

    /** Starts a trace now. */
    public static RequestTrace begin() {
      return new RequestTrace(FIRST_ROOM);
    }

    /**
     * Records a step of the request.
     *
     * @param what a description of the step; pass a constant, so that no string is built unless the
     *     trace is printed
     * @param who the node that the step concerns, or null
     */
    public void add(String what, NodeId who) {
      if (this != NONE) {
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
