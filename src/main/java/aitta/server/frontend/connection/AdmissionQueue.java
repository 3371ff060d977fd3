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
 * Lets as many requests run at a time as the processor keeps up with; the others wait in the order
 * in which they came. More would only make each other late, some by many seconds.
 *
 * <p>Requests measure how long a task waits for a thread. While that is short, whoever comes may
 * run; else the number that may is lowered. So a line forms only where the processor is behind, not
 * where requests wait for other nodes. Nichols and Jacobson, <em>Controlling Queue Delay</em>,
 * 2012, on why delay, and not length, tells a bad queue from a good one.
 *
 * <p>Where the first in the line is late, newcomers are refused at once, but a few at a time: those
 * that come back without a pause would else use the processor for refusals alone. Those in the line
 * are refused when their patience is over, whether it moves or not; they cannot come back faster
 * than that.
 *
 * <p>In a crowd, the first has little of its timeout left when its turn comes, fails after all, and
 * so does each one after it. Then the newest runs instead: Maurer, <em>Fail at Scale</em>, 2015,
 * "adaptive LIFO".
 */
public final class AdmissionQueue {
  /**
   * Place in the line. Completes when its time has come: with true if the request may run, with
   * false if it is to be refused. {@link #leave} must follow then, or before.
   */
  public final class Permit extends CompletableFuture<Boolean> {
    private final long sinceNanos;
    private long patienceNanos = Long.MAX_VALUE; // like the next, guarded by the line
    private Counted counted = Counted.NOWHERE;

    private Permit(long sinceNanos) {
      this.sinceNanos = sinceNanos;
    }

    /** Time since it came. */
    public long ageNanos() {
      return nanos.getAsLong() - sinceNanos;
    }

    /** Sets how long it waits at most, from when it came. For a turn that has not come. */
    public void refuseAfter(Duration patience) {
      synchronized (AdmissionQueue.this) {
        patienceNanos = TimeUnit.NANOSECONDS.convert(patience);
      }
    }

    /** Whether less than a third of its patience is left. */
    private boolean hasLittleTime() {
      return ageNanos() > patienceNanos / 3 * 2;
    }

    /**
     * Makes room for the next one: the request is answered or given up, or needs the processor no
     * more. Idempotent.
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
      letIn();
    }
  }

  private enum Counted {
    NOWHERE,
    RUNNING,
    REFUSING
  }

  /** Requests that may always run. All that may at first, while code is not compiled yet. */
  static final int LEAST = 8;

  /** Requests that may run unless tasks wait long; enough to share messages and fsyncs. */
  static final int USUAL = 64;

  /** Requests that are refused at a time, at most; a quarter of those that may run. */
  static final int REFUSED = 16;

  /** One in so many requests measures, if it need not wait; all others do. */
  private static final int MEASURED = 16;

  private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** A write is some twenty tasks in a row: if each waits so long, it takes a second. */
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
   * @param executor runs what the requests consist of
   * @param nanos monotonic clock
   * @param longestNanos time after which the first in the line is late
   */
  public AdmissionQueue(Executor executor, LongSupplier nanos, long longestNanos) {
    this(
        executor,
        CompletableFuture.delayedExecutor(SWEEP_MILLIS, TimeUnit.MILLISECONDS, Runnable::run),
        nanos,
        longestNanos);
  }

  /**
   * @param later runs a task after a moment, however far the processor is behind
   */
  AdmissionQueue(Executor executor, Executor later, LongSupplier nanos, long longestNanos) {
    this.executor = executor;
    this.later = later;
    this.nanos = nanos;
    this.longestNanos = longestNanos;
  }

  /** Takes a request in: where nobody has to wait, its turn has come already. */
  public Permit enter() {
    long now = nanos.getAsLong();
    Permit turn = new Permit(now);
    synchronized (this) {
      if (running < limit) {
        turn.counted = Counted.RUNNING;
        running++;
        entered++;
        turn.complete(true);
        if (running <= LEAST || entered % MEASURED != 0) {
          return turn;
        }
      } else if (refusing < Math.min(REFUSED, limit / 4) && isLate(now)) {
        turn.counted = Counted.REFUSING;
        refusing++;
        turn.complete(false);
      } else {
        waiting.add(turn);
        if (!isSweepDue) {
          isSweepDue = true;
          later.execute(this::sweep);
        }
      }
    }
    measure(now);
    return turn;
  }

  /**
   * Refuses those whose patience is over, and measures for the others: the processor may have
   * caught up though nobody comes or leaves. Repeats while somebody waits.
   */
  private void sweep() {
    long now = nanos.getAsLong();
    List<Permit> late;
    synchronized (this) {
      Predicate<Permit> isLate = turn -> now - turn.sinceNanos > turn.patienceNanos;
      late = waiting.stream().filter(isLate).toList();
      waiting.removeIf(isLate.or(Permit::isDone));
      isSweepDue = !waiting.isEmpty();
      if (isSweepDue) {
        later.execute(this::sweep);
      }
    }
    measure(now);
    late.forEach(turn -> turn.complete(false));
  }

  /** Whether more wait than usually run. */
  synchronized boolean isCrowded() {
    return waiting.size() > USUAL;
  }

  /** One at a time: many at once would all find that there is room for one more. */
  private void measure(long nowNanos) {
    if (isMeasuring.compareAndSet(false, true)) {
      executor.execute(() -> onMeasured(nanos.getAsLong() - nowNanos));
    }
  }

  private void onMeasured(long delayNanos) {
    isMeasuring.set(false);
    boolean hasGrown = adapt(delayNanos);
    letIn();
    if (hasGrown) {
      measure(nanos.getAsLong());
    }
  }

  private boolean isLate(long now) {
    Permit first = firstWaiting();
    return first != null && now - first.sinceNanos > longestNanos;
  }

  /** Returns whether one more of those who wait may run. */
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

  private void letIn() {
    for (Permit next = next(); next != null; next = next()) {
      Permit turn = next;
      executor.execute(() -> turn.complete(true));
    }
  }

  private synchronized Permit next() {
    if (running >= limit || firstWaiting() == null) {
      return null;
    }
    Permit next = isCrowded() && waiting.peek().hasLittleTime() ? takeNewest() : waiting.poll();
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
