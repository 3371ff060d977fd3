package aitta.server.frontend.connection;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for all client ports of a node: an adaptive limit on concurrent requests, with
 * a queue for the rest. Running more requests than the CPU can handle would only make all of them
 * late. This class is thread-safe.
 *
 * <p>The queue serves the oldest request first, and refuses a request that has used three quarters
 * of its timeout. For each such refusal, it serves the newest request once, so that not all
 * requests start late under overload (Maurer, <em>Fail at Scale</em>, 2015, "adaptive LIFO"). No
 * request is overtaken while the node is merely slow, because that would make it fail needlessly.
 *
 * <p>The limit follows the time that a probe task waits for a dispatcher thread. It grows while
 * that delay is short, up to a configured maximum, and shrinks when it is long. Below the maximum,
 * a queue therefore forms only when the CPU is saturated, not when requests wait for other nodes.
 * Nichols and Jacobson, <em>Controlling Queue Delay</em>, 2012, explain why delay is a better
 * signal than length.
 *
 * <p>That delay shows no queue on another node, such as the leader of a strong range, and clients
 * may be less patient than their timeout. A {@link CongestionWindow} therefore limits the requests
 * too. While it does, a client that is still waiting gets its refusal after {@link
 * #CONGESTED_WAIT}. That is much cheaper than the new connection of a client that gives up.
 */
public final class AdmissionQueue {
  /**
   * A request's slot in the admission queue. It completes with true when the request may run, or
   * with false if the request must be refused. An admitted request must call {@link #leave}.
   */
  public final class Slot extends CompletableFuture<Boolean> {
    private final long arrivalNanos;
    private final long timeoutNanos;
    private final boolean isExpiredOnEntry;
    private final BooleanSupplier isAbandoned;
    // The following fields are guarded by the queue's monitor.
    private State state = State.OVER;
    private int ownExtraSlots;

    private Slot(long arrivalNanos, long timeoutNanos, BooleanSupplier isAbandoned, long now) {
      this.isAbandoned = isAbandoned;
      this.arrivalNanos = arrivalNanos;
      this.timeoutNanos = timeoutNanos;
      this.isExpiredOnEntry = isExpired(now);
    }

    /** Returns the time from which the request's timeout counts, on the queue's clock. */
    public long arrivalNanos() {
      return arrivalNanos;
    }

    /** Returns the time since {@link #arrivalNanos}. */
    public long ageNanos() {
      return nanos.getAsLong() - arrivalNanos;
    }

    /** Returns whether a pause of the process had used up the request's time before it entered. */
    public boolean isExpiredOnEntry() {
      return isExpiredOnEntry;
    }

    private boolean isExpired(long now) {
      return now - arrivalNanos > timeoutNanos / 4 * 3;
    }

    /** An early refusal would not reach a client that has closed, so its request keeps its time. */
    private boolean isShed(long now) {
      return now - arrivalNanos > CONGESTED_WAIT.toNanos()
          && window.isCongested(now)
          && !isAbandoned.getAsBoolean();
    }

    private void become(State next) {
      count(state, -1);
      state = next;
      count(next, 1);
    }

    /**
     * Takes a slot without waiting, for a further concurrent operation of an admitted request. The
     * slot counts only towards the configured maximum, and {@link #leave} releases it.
     *
     * @return false if the node is at that maximum
     */
    public boolean tryAddSlot() {
      synchronized (AdmissionQueue.this) {
        if (freeSlots() == 0) {
          return false;
        }
        ownExtraSlots++;
        extraSlots++;
        return true;
      }
    }

    /** Returns the number of slots on this node that no request occupies. */
    public int freeSlots() {
      return maxSlots - usedSlots();
    }

    /**
     * Returns a new slot for a request that has left this one to wait for its body. The time of the
     * upload does not count towards the timeout. The request was admitted before, so it is queued
     * only if the node is at its configured maximum.
     *
     * @param waitedNanos the age of the request when it was admitted
     */
    public Slot resume(long waitedNanos) {
      long now = nanos.getAsLong();
      long age = Math.min(now - arrivalNanos, unseenNanos() + waitedNanos);
      Slot next = new Slot(now - age, timeoutNanos, isAbandoned, now);
      if (!next.isExpiredOnEntry && next.tryAddSlot()) {
        next.complete(true);
        return next;
      }
      return enter(next, now);
    }

    /** Records that the request has succeeded, whether or not its client is still waiting. */
    public void succeeded() {
      synchronized (AdmissionQueue.this) {
        if (isAbandoned.getAsBoolean()) {
          window.onWasted(running, queued, nanos.getAsLong());
        } else {
          window.onDelivered();
        }
      }
    }

    /** Refuses the request, unless it has been admitted already. */
    public void refuse() {
      if (complete(false)) {
        leave();
      }
    }

    /** Releases all slots of a request that is complete or no longer needs the CPU. Idempotent. */
    public void leave() {
      synchronized (AdmissionQueue.this) {
        extraSlots -= ownExtraSlots;
        ownExtraSlots = 0;
        become(State.OVER);
      }
      complete(false);
      admitQueued();
    }

    private void start() {
      if (isExpired(nanos.getAsLong())) {
        refuse();
      } else {
        complete(true);
      }
    }
  }

  private enum State {
    QUEUED,
    RUNNING,
    OVER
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

  /** How long a request may wait during congestion. This is the interval of CoDel (RFC 8289). */
  static final Duration CONGESTED_WAIT = Duration.ofMillis(100);

  /**
   * The sampling interval for measuring the dispatcher delay: one in this many immediately admitted
   * requests triggers a measurement. Every queued request triggers a measurement too.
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
  private final LongSupplier unseenNanos;
  private final int maxSlots;
  private final CongestionWindow window;
  // Requests that have left are removed when they reach an end, or by the next sweep.
  private final Deque<Slot> waiting = new ArrayDeque<>();
  private final AtomicBoolean isMeasuring = new AtomicBoolean();
  private int limit = LEAST;
  private int queued;
  private int running;
  private int extraSlots;
  private int entered;
  private int overtakes; // how many requests may still be served newest first; at most `queued`
  private boolean isSweepDue;

  /**
   * Creates an empty queue.
   *
   * @param executor the dispatcher on which requests run
   * @param nanos the monotonic clock on which the store checks deadlines
   * @param unseenNanos see {@link PauseDetector#unseenNanos}
   * @param maxSlots the maximum number of requests in progress, at least 1
   */
  public AdmissionQueue(
      Executor executor, LongSupplier nanos, LongSupplier unseenNanos, int maxSlots) {
    this(
        executor,
        CompletableFuture.delayedExecutor(SWEEP_MILLIS, TimeUnit.MILLISECONDS, Runnable::run),
        nanos,
        unseenNanos,
        maxSlots);
  }

  /**
   * Creates a queue with a custom timer, for tests.
   *
   * @param later runs a task after a short delay, even if the dispatcher is saturated
   */
  AdmissionQueue(
      Executor executor,
      Executor later,
      LongSupplier nanos,
      LongSupplier unseenNanos,
      int maxSlots) {
    this.executor = executor;
    this.later = later;
    this.nanos = nanos;
    this.unseenNanos = unseenNanos;
    this.maxSlots = maxSlots;
    this.window = new CongestionWindow(maxSlots);
  }

  /** Returns the age with which a request enters now; see {@link PauseDetector#unseenNanos}. */
  public long unseenNanos() {
    return unseenNanos.getAsLong();
  }

  /** Returns whether a recent pause would use up the time of a request that entered now. */
  public boolean wouldExpire(Duration timeout) {
    return new Slot(0, timeout.toNanos(), () -> false, unseenNanos()).isExpiredOnEntry;
  }

  /** Returns the earliest time at which input that is seen now may have arrived. */
  public long arrivalNanos() {
    return nanos.getAsLong() - unseenNanos();
  }

  /**
   * Enqueues a request. The slot is already complete unless the request has to wait.
   *
   * @param isAbandoned whether the client has closed without its response; must not block
   */
  public Slot enter(Duration timeout, BooleanSupplier isAbandoned) {
    long now = nanos.getAsLong();
    long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
    return enter(new Slot(now - unseenNanos(), timeoutNanos, isAbandoned, now), now);
  }

  private Slot enter(Slot slot, long now) {
    synchronized (this) {
      if (slot.isExpiredOnEntry) {
        slot.complete(false);
      } else if (hasRoom()) {
        slot.become(State.RUNNING);
        slot.complete(true);
        if (running <= LEAST || ++entered % MEASURED != 0) {
          return slot;
        }
      } else {
        slot.become(State.QUEUED);
        waiting.add(slot);
        if (!isSweepDue) {
          isSweepDue = true;
          later.execute(this::sweep);
        }
      }
    }
    measure(now);
    return slot;
  }

  /**
   * Refuses the queued requests that have waited too long. Also measures the dispatcher delay,
   * because the CPU may have caught up while no request entered or left the queue. This method
   * reschedules itself until the queue is empty.
   */
  private void sweep() {
    long now = nanos.getAsLong();
    List<Slot> expired = new ArrayList<>();
    synchronized (this) {
      for (Slot slot : waiting) {
        if (slot.state == State.QUEUED && slot.isExpired(now)) {
          overtakes++;
          slot.become(State.OVER);
          expired.add(slot);
        } else if (slot.state == State.QUEUED && slot.isShed(now)) {
          slot.become(State.OVER);
          expired.add(slot);
        }
      }
      waiting.removeIf(slot -> slot.state != State.QUEUED);
      isSweepDue = !waiting.isEmpty();
      if (isSweepDue) {
        later.execute(this::sweep);
      }
    }
    measure(now);
    expired.forEach(slot -> slot.complete(false));
  }

  /** Returns the number of requests that wait for admission. */
  public synchronized int queued() {
    return queued;
  }

  /** Returns the number of slots that requests in progress occupy. */
  public synchronized int usedSlots() {
    return running + extraSlots;
  }

  private void count(State state, int change) {
    queued += state == State.QUEUED ? change : 0;
    overtakes = Math.min(overtakes, queued);
    running += state == State.RUNNING ? change : 0;
  }

  private boolean hasRoom() {
    return running < Math.min(limit, window.size(nanos.getAsLong()))
        && running + extraSlots < maxSlots;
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
    if (admitQueued() && hasGrown) {
      measure(nanos.getAsLong());
    }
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
    } else if (queued > 0 && usedSlots() < maxSlots) {
      limit = Math.max(limit, running + 1);
      return true;
    }
    return false;
  }

  /** Admits as many queued requests as may run, and returns whether there were any. */
  private boolean admitQueued() {
    boolean hasAdmitted = false;
    for (Slot next = next(); next != null; next = next()) {
      executor.execute(next::start);
      hasAdmitted = true;
    }
    return hasAdmitted;
  }

  /** Takes the queued request that should run now, or returns null if none may. */
  private synchronized @Nullable Slot next() {
    while (queued > 0 && hasRoom()) {
      if (window.isCongested(nanos.getAsLong())) {
        overtakes = 0; // An abandoned write would otherwise run after its own retry.
      }
      Slot next = overtakes > 0 ? waiting.removeLast() : waiting.removeFirst();
      if (next.state == State.QUEUED) {
        overtakes = next.isExpired(nanos.getAsLong()) ? overtakes + 1 : Math.max(0, overtakes - 1);
        next.become(State.RUNNING);
        return next;
      }
    }
    return null;
  }
}
