package aitta.core.strong.row;

import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory and the time of the requests that make up one Raft entry. The code that every
 * request passes through polls the meter: row accesses, arguments, replies and Lua instructions. At
 * a limit, a poll throws a {@link RerunError} or a {@link RefusedError}, and the meter stays silent
 * until the next request begins, so that the rollback can finish.
 *
 * <p>Whatever the thread allocates counts as memory, so a command is bounded without any code of
 * its own. Allocation includes garbage, however. Code that creates much garbage therefore runs in a
 * <em>discarding scope</em>, whose allocation is forgiven when it ends, apart from the changed rows
 * and whatever the code has declared with {@link #keep}. A missing scope makes a large request fail
 * early, but cannot exhaust the heap.
 *
 * <p>A small request ends before the first check. It costs one reading of the {@link Gauge}, and is
 * never stopped.
 *
 * <p>Only one thread at a time may use a meter, but any thread may call {@link #cancel} and {@link
 * #interrupt}. All sizes are in bytes.
 */
public final class Meter {
  /** The source of the measurements. */
  public interface Gauge {
    /** Returns how much the current thread has allocated so far. */
    long allocatedBytes();

    /** Returns the time on a monotonic clock. */
    long nanos();
  }

  /**
   * The limits of one attempt to run a request.
   *
   * @param time a request with a longer timeout of its own may run that long, unless the attempt is
   *     brief or the request runs a script
   * @param isBrief whether a request that exceeds a limit runs again instead of being refused
   */
  public record Limits(long maxBytes, Duration time, boolean isBrief) {}

  /** The number of polls between two checks. */
  public static final int POLLS_PER_CHECK = 64;

  /** The data that may be polled between two checks, and the memory that needs no permit. */
  public static final int SMALL_BYTES = 64 << 10;

  /** The memory of an array beyond its content, including padding and a reference to it. */
  private static final int ARRAY_BYTES = 28;

  private static final Gauge STILL =
      new Gauge() {
        @Override
        public long allocatedBytes() {
          return 0;
        }

        @Override
        public long nanos() {
          return 0;
        }
      };

  private static final Limits NO_LIMITS = new Limits(Long.MAX_VALUE, Duration.ZERO, false);

  private final Gauge gauge;
  private final Limits limits;
  private final LongPredicate grow;
  private volatile boolean isInterruptible = true;
  private volatile @Nullable String interruption;
  private volatile boolean isCancelled;

  private long covered; // the memory that has been granted
  private long stored; // changed rows, notifications, and the outcomes of earlier requests

  // The state of the current request.
  private boolean isArmed;
  private boolean hasChecked;
  private boolean isScript;
  private long startNanos;
  private long limitNanos;
  private long forgiven; // the allocation that precedes the request or is known to be garbage
  private long kept;
  private int polls;
  private long polledBytes;

  /**
   * Creates a meter.
   *
   * @param grow tries to raise the granted memory to a total, and returns whether it could
   */
  public Meter(Gauge gauge, Limits limits, LongPredicate grow) {
    this.gauge = gauge;
    this.limits = limits;
    this.grow = grow;
  }

  /** Returns a meter that never stops anything, for work that is bounded by other means. */
  public static Meter unlimited() {
    return new Meter(STILL, NO_LIMITS, bytes -> true);
  }

  // ---- Requests

  /** Starts to meter a request that has the given timeout. */
  public void begin(Duration timeout) {
    isArmed = true;
    hasChecked = false;
    isScript = false;
    polls = 0;
    polledBytes = 0;
    kept = 0;
    limitNanos = Math.max(limits.time().toNanos(), limits.isBrief() ? 0 : timeout.toNanos());
    startNanos = gauge.nanos();
    forgiven = gauge.allocatedBytes();
  }

  /** Notes that the request runs a script, whose time limit no timeout can extend. */
  public void beginScript() {
    isScript = true;
    limitNanos = limits.time().toNanos();
  }

  /** Stops metering the request. Whatever it still holds counts as its outcome from now on. */
  public void end() {
    if (isArmed) {
      isArmed = false;
      stored += hasChecked ? undeclared() + kept : polledBytes;
    }
  }

  /** Returns the memory of the changes and the outcomes of all requests that have ended. */
  public long results() {
    return stored;
  }

  /** Takes memory for the results so far. If that fails, no further request should begin. */
  public boolean coverResults() {
    return stored <= limits.maxBytes() && cover(stored);
  }

  /** Makes the next check throw a {@link RerunError}, because the result is no longer needed. */
  public void cancel() {
    isCancelled = true;
  }

  public boolean isCancelled() {
    return isCancelled;
  }

  /**
   * Makes the next check throw a {@link RefusedError} with the given message.
   *
   * @return false if {@link #forbidInterruption} came first
   */
  public synchronized boolean interrupt(String why) {
    if (isInterruptible) {
      interruption = why;
    }
    return interruption != null;
  }

  /** Makes later calls of {@link #interrupt} fail. An earlier call takes effect now. */
  public void forbidInterruption() {
    if (isInterruptible) {
      synchronized (this) {
        isInterruptible = false;
      }
      if (interruption != null) {
        check();
      }
    }
  }

  // ---- Polling

  /** Counts a step that has handled this much data, and checks the limits from time to time. */
  public void poll(long bytes) {
    polledBytes += bytes;
    if (++polls >= POLLS_PER_CHECK || polledBytes >= SMALL_BYTES) {
      check(0);
    }
  }

  /**
   * Acts like {@link #poll}, but for memory that is about to be allocated. Call this method before
   * an operation whose result can be much larger than its input.
   */
  public void reserve(long bytes) {
    if (bytes >= SMALL_BYTES) {
      check(bytes);
    } else {
      poll(bytes);
    }
  }

  /** Checks the limits now. */
  public void check() {
    check(0);
  }

  private void check(long upcoming) {
    checkTime();
    if (!isArmed) {
      return;
    }
    hasChecked = true;
    long needed = used() + upcoming;
    if (needed > limits.maxBytes() && !limits.isBrief()) {
      throw refusal("needs more than " + (limits.maxBytes() >> 20) + " MiB");
    }
    if (needed > limits.maxBytes() || !cover(needed)) {
      throw stop(new RerunError(needed));
    }
  }

  /** Checks only the time limit, and whether the request was cancelled or interrupted. */
  public void checkTime() {
    polls = 0;
    polledBytes = 0;
    if (!isArmed) {
      return;
    }
    String why = interruption;
    boolean isLate = gauge.nanos() - startNanos > limitNanos;
    if (isCancelled || isLate && limits.isBrief()) {
      throw stop(new RerunError(0));
    } else if (why != null) {
      throw stop(new RefusedError(why));
    } else if (isLate) {
      throw refusal("has run for more than " + TimeUnit.NANOSECONDS.toMillis(limitNanos) + " ms");
    }
  }

  /** Takes a little more than is needed, so that the account is not locked at every check. */
  private boolean cover(long needed) {
    if (needed <= Math.max(covered, SMALL_BYTES)) {
      return true;
    }
    long wanted = Math.min(limits.maxBytes(), needed + SMALL_BYTES);
    if (!grow.test(wanted)) {
      return false;
    }
    covered = wanted;
    return true;
  }

  private Error refusal(String why) {
    return stop(new RefusedError((isScript ? "the script " : "the request ") + why));
  }

  private Error stop(Error error) {
    isArmed = false;
    return error;
  }

  // ---- Garbage

  /** Returns the memory that counts against the limit now. */
  public long used() {
    return stored + kept + undeclared();
  }

  public long maxBytes() {
    return limits.maxBytes();
  }

  public Duration maxScriptTime() {
    return limits.time();
  }

  private long undeclared() {
    return gauge.allocatedBytes() - forgiven;
  }

  /** Opens a discarding scope, and returns the argument for {@link #discardSince}. */
  public long mark() {
    return hasChecked && isArmed ? undeclared() : 0;
  }

  /**
   * Forgives what was allocated since a {@link #mark}. The caller must have declared with {@link
   * #keep} whatever remains reachable. Alternatively, it may add the size of that memory to the
   * mark. A scope may be discarded repeatedly, and need not be closed.
   */
  public void discardSince(long mark) {
    if (hasChecked && isArmed) {
      forgiven += Math.max(0, undeclared() - mark);
    }
  }

  /** Runs work in a discarding scope. The result must be small or declared. */
  public <T extends @Nullable Object> T discarding(Supplier<T> work) {
    long mark = mark();
    T result = work.get();
    discardSince(mark);
    return result;
  }

  /** Makes each round of a loop over the items, including the loop's body, a discarding scope. */
  public <T> Iterable<T> discardingEach(Iterable<T> items) {
    return () -> {
      Iterator<T> all = items.iterator();
      long mark = mark();
      return new Iterator<>() {
        @Override
        public boolean hasNext() {
          discardSince(mark);
          return all.hasNext();
        }

        @Override
        public T next() {
          return all.next();
        }
      };
    };
  }

  /** Declares memory that outlives the current discarding scope. A negative size takes it back. */
  public void keep(long bytes) {
    kept += bytes;
  }

  /** Declares an array or a null reference that outlives the current scope, and returns it. */
  public byte @Nullable [] keep(byte @Nullable [] array) {
    kept += array == null ? Integer.BYTES : array.length + ARRAY_BYTES;
    return array;
  }

  /** Returns the sum of what the request has declared with {@link #keep}. */
  public long kept() {
    return kept;
  }

  /** Takes back the declarations that go beyond an earlier result of {@link #kept}. */
  public void keepOnly(long bytes) {
    kept = bytes;
  }

  /** Declares memory that the Raft entry holds. A negative size takes it back. */
  public void store(long bytes) {
    stored += bytes;
  }
}
