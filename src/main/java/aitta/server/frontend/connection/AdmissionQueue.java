package aitta.server.frontend.connection;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Admission control for both front ends: an adaptive limit on concurrent requests, with a FIFO
 * queue for the rest. Running more requests than the CPU can handle would only make all of them
 * late.
 *
 * <p>The limit follows the time that a probe task waits for a dispatcher thread. It grows while
 * that delay is short and shrinks when it is long. A queue therefore forms only when the CPU is
 * saturated, not when requests wait for other nodes. Nichols and Jacobson, <em>Controlling Queue
 * Delay</em>, 2012, explain why delay is a better signal than length.
 *
 * <p>A queued request is refused when its maximum wait has passed. If the head of the queue is
 * already late, new requests are refused immediately, but only a few at a time. Otherwise clients
 * that retry without a pause would spend all CPU time on refusals.
 *
 * <p>In a long queue, every request would start with little of its timeout left and then fail. In
 * that case the newest request runs first: Maurer, <em>Fail at Scale</em>, 2015, "adaptive LIFO".
 */
public final class AdmissionQueue {
  /**
   * A request's slot in the admission queue. It completes with true when the request may run, or
   * with false if the request must be refused. The holder must call {@link #leave} in either case.
   */
  public final class Permit extends CompletableFuture<Boolean> {
    private final long sinceNanos;
    // This field and the next are guarded by the queue's monitor.
    private long maxWaitNanos = Long.MAX_VALUE;
    private Counted counted = Counted.NOWHERE;

    private Permit(long sinceNanos) {
      this.sinceNanos = sinceNanos;
    }

    /** Returns the time since the request entered the queue. */
    public long ageNanos() {
      return nanos.getAsLong() - sinceNanos;
    }

    /**
     * Sets the maximum wait, counted from when the request entered the queue. It has no effect on a
     * completed permit.
     */
    public void refuseAfter(Duration maxWait) {
      synchronized (AdmissionQueue.this) {
        maxWaitNanos = TimeUnit.NANOSECONDS.convert(maxWait);
      }
    }

    /** Returns whether the request has used more than two thirds of its maximum wait. */
    private boolean hasLittleTime() {
      return ageNanos() > maxWaitNanos / 3 * 2;
    }

    /**
     * Releases the slot, because the request is complete, was abandoned, or no longer needs the
     * CPU. Idempotent.
     */
    public void leave() {
      if (!isDone()) {
        complete(false);
      }
      synchronized (AdmissionQueue.this) {
        running -= counted == Counted.RUNNING ? 1 : 0;
        refusing -= counted == Counted.REFUSING ? 1 : 0;
        counted = Counted.NOWHERE;
      }
      admitQueued();
    }
  }

  private enum Counted {
    NOWHERE,
    RUNNING,
    REFUSING
  }

  /**
   * The minimum concurrency limit. It is also the initial limit, while the JIT compiler warms up.
   */
  static final int LEAST = 8;

  /**
   * Moderate dispatcher delays do not reduce the concurrency limit below this value; only long
   * delays do. This many concurrent requests are enough to batch messages and fsyncs efficiently.
   */
  static final int USUAL = 64;

  /**
   * The maximum number of overload refusals that may be in progress at once. Further requests are
   * queued instead of being refused immediately. A quarter of the concurrency limit applies if that
   * is lower.
   */
  static final int REFUSED = 16;

  /**
   * The sampling interval for measuring the dispatcher delay: one in this many immediately admitted
   * requests triggers a measurement. Every queued or refused request triggers a measurement too.
   */
  private static final int MEASURED = 16;

  private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /**
   * A dispatcher delay of at least this length counts as long. A write consists of about twenty
   * consecutive dispatcher tasks, so with this delay per task the write takes a second.
   */
  private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long SWEEP_MILLIS = 50;

  private final Executor executor;
  private final Executor later;
  private final LongSupplier nanos;
  private final long longestNanos;
  private final Deque<Permit> waiting = new ArrayDeque<>();
  private final AtomicBoolean isMeasuring = new AtomicBoolean();
  private int limit = LEAST;
  private int running;
  private int refusing;
  private int entered;
  private boolean isSweepDue;

  /**
   * Creates an empty queue.
   *
   * @param executor the dispatcher on which requests run
   * @param nanos a monotonic clock
   * @param longestNanos once the oldest queued request has waited this long, new requests may be
   *     refused immediately
   */
  public AdmissionQueue(Executor executor, LongSupplier nanos, long longestNanos) {
    this(
        executor,
        CompletableFuture.delayedExecutor(SWEEP_MILLIS, TimeUnit.MILLISECONDS, Runnable::run),
        nanos,
        longestNanos);
  }

  /**
   * Creates a queue with a custom timer, for tests.
   *
   * @param later runs a task after a short delay, even if the dispatcher is saturated
   */
  AdmissionQueue(Executor executor, Executor later, LongSupplier nanos, long longestNanos) {
    this.executor = executor;
    this.later = later;
    this.nanos = nanos;
    this.longestNanos = longestNanos;
  }

  /** Enqueues a request. The permit is already complete unless the request has to wait. */
  public Permit enter() {
    long now = nanos.getAsLong();
    Permit permit = new Permit(now);
    synchronized (this) {
      if (running < limit) {
        permit.counted = Counted.RUNNING;
        running++;
        entered++;
        permit.complete(true);
        if (running <= LEAST || entered % MEASURED != 0) {
          return permit;
        }
      } else if (refusing < Math.min(REFUSED, limit / 4) && isLate(now)) {
        permit.counted = Counted.REFUSING;
        refusing++;
        permit.complete(false);
      } else {
        waiting.add(permit);
        if (!isSweepDue) {
          isSweepDue = true;
          later.execute(this::sweep);
        }
      }
    }
    measure(now);
    return permit;
  }

  /**
   * Refuses the queued requests whose maximum wait has passed. Also measures the dispatcher delay,
   * because the CPU may have caught up while no request entered or left the queue. This method
   * reschedules itself until the queue is empty.
   */
  private void sweep() {
    long now = nanos.getAsLong();
    List<Permit> late;
    synchronized (this) {
      Predicate<Permit> isLate = permit -> now - permit.sinceNanos > permit.maxWaitNanos;
      late = waiting.stream().filter(isLate).toList();
      waiting.removeIf(isLate.or(Permit::isDone));
      isSweepDue = !waiting.isEmpty();
      if (isSweepDue) {
        later.execute(this::sweep);
      }
    }
    measure(now);
    late.forEach(permit -> permit.complete(false));
  }

  /**
   * Returns whether the queue is long, which means that more than {@link #USUAL} requests are
   * waiting.
   */
  synchronized boolean hasLongBacklog() {
    return waiting.size() > USUAL;
  }

  /**
   * Measures the dispatcher delay with a probe task, unless a probe is already in flight.
   * Concurrent probes would each raise the concurrency limit.
   */
  private void measure(long nowNanos) {
    if (isMeasuring.compareAndSet(false, true)) {
      executor.execute(() -> onMeasured(nanos.getAsLong() - nowNanos));
    }
  }

  private void onMeasured(long delayNanos) {
    isMeasuring.set(false);
    boolean hasGrown = adapt(delayNanos);
    admitQueued();
    if (hasGrown) {
      measure(nanos.getAsLong());
    }
  }

  private boolean isLate(long now) {
    Permit first = firstWaiting();
    return first != null && now - first.sinceNanos > longestNanos;
  }

  /**
   * Adjusts the concurrency limit to the measured dispatcher delay, and returns whether another
   * queued request can now be admitted.
   */
  private synchronized boolean adapt(long delayNanos) {
    int inUse = Math.min(limit, running);
    if (delayNanos >= LONG_NANOS) {
      limit = Math.max(LEAST, inUse - inUse / 4);
    } else if (delayNanos >= SHORT_NANOS && limit >= USUAL) {
      limit = Math.max(USUAL, inUse - inUse / MEASURED);
    } else if (firstWaiting() != null) {
      limit = Math.max(limit, running + 1);
      return true;
    }
    return false;
  }

  private void admitQueued() {
    for (Permit next = next(); next != null; next = next()) {
      Permit permit = next;
      executor.execute(() -> permit.complete(true));
    }
  }

  private synchronized Permit next() {
    if (running >= limit || firstWaiting() == null) {
      return null;
    }
    Permit next =
        hasLongBacklog() && waiting.peek().hasLittleTime() ? takeNewest() : waiting.poll();
    next.counted = Counted.RUNNING;
    running++;
    return next;
  }

  private Permit takeNewest() {
    while (waiting.size() > 1 && waiting.peekLast().isDone()) {
      waiting.pollLast();
    }
    return waiting.pollLast();
  }

  private Permit firstWaiting() {
    while (!waiting.isEmpty() && waiting.peek().isDone()) {
      waiting.poll();
    }
    return waiting.peek();
  }
}
