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
import java.util.function.LongSupplier;

/**
 * Admission control for all client ports of a node: an adaptive limit on concurrent requests, with
 * a queue for the rest. Running more requests than the CPU can handle would only make all of them
 * late. This class is thread-safe.
 *
 * <p>The limit follows the time that a probe task waits for a dispatcher thread. It grows while
 * that delay is short, up to a configured maximum, and shrinks when it is long. Below the maximum,
 * and outside a retry storm, a queue therefore forms only when the CPU is saturated, not when
 * requests wait for other nodes. Nichols and Jacobson, <em>Controlling Queue Delay</em>, 2012,
 * explain why delay is a better signal than length.
 *
 * <p>A queued request is refused when its maximum wait has passed. If the head of the queue is
 * already late, new requests are refused immediately, but only a few at a time. Otherwise clients
 * that retry without a pause would spend all CPU time on refusals.
 *
 * <p>The oldest request runs first for as long as that serves everyone. In a long queue, however,
 * every request would start shortly before its timeout and then fail, so the newest request runs
 * first: Maurer, <em>Fail at Scale</em>, 2015, "adaptive LIFO". The newest request also runs first
 * during a {@link RetryStorm}. The node then serves as many connections as it can, and lets the
 * other clients time out before it has set up their connections.
 */
public final class AdmissionQueue {
  /**
   * A request's slot in the admission queue. It completes with true when the request may run, or
   * with false if the request must be refused. The holder must call {@link #leave} in either case.
   */
  public final class Slot extends CompletableFuture<Boolean> {
    private final long sinceNanos;
    private volatile boolean isAbandoned;
    // The following fields are guarded by the queue's monitor.
    private long maxWaitNanos = Long.MAX_VALUE;

    private long admittedNanos;
    private State state = State.OVER;
    private int ownExtraSlots;

    private Slot(long sinceNanos) {
      this.sinceNanos = sinceNanos;
    }

    /** Returns the time since the request entered the queue. */
    public long ageNanos() {
      return nanos.getAsLong() - sinceNanos;
    }

    /**
     * Sets the maximum wait, counted from when the request entered the queue. It has no effect on a
     * completed slot.
     */
    public void refuseAfter(Duration maxWait) {
      synchronized (AdmissionQueue.this) {
        maxWaitNanos = TimeUnit.NANOSECONDS.convert(maxWait);
      }
    }

    private boolean isOverdue(long now) {
      return now - sinceNanos > maxWaitNanos;
    }

    /** Returns whether the request has used more than two thirds of its maximum wait. */
    private boolean hasLittleTime() {
      return ageNanos() > maxWaitNanos / 3 * 2;
    }

    private void become(State next) {
      count(state, -1);
      state = next;
      count(next, 1);
    }

    private void admit(long now) {
      become(State.RUNNING);
      admittedNanos = now;
      storm.onAdmitted();
    }

    private boolean isQueued() {
      return state == State.QUEUED;
    }

    /** Returns whether the request is neither queued nor running. */
    public boolean isOver() {
      synchronized (AdmissionQueue.this) {
        return state != State.QUEUED && state != State.RUNNING;
      }
    }

    /**
     * Takes a slot without waiting, for a further concurrent operation of an admitted request, or
     * to continue after {@link #leave}. The slot counts only towards the configured maximum, and
     * the next call of {@link #leave} releases it.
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
     * Reports that the client has stopped waiting for the response. A request that has not started
     * is refused by the next sweep, so no dependent stage runs on the calling thread.
     *
     * @return whether the request will never start because of this call
     */
    public boolean abandon() {
      synchronized (AdmissionQueue.this) {
        if (isOver() || isAbandoned) {
          return false;
        }
        isAbandoned = true;
        long now = nanos.getAsLong();
        // A request that has mostly waited for other nodes says nothing about this queue.
        if (isQueued() || admittedNanos - sinceNanos > now - admittedNanos) {
          storm.onAbandoned(now - sinceNanos, now);
        }
        if (state == State.RUNNING) {
          return !isDone();
        }
        become(State.OVER);
        refused.add(this);
        return true;
      }
    }

    /**
     * Releases all slots of the request, because it is complete, was abandoned, or no longer needs
     * the CPU. Idempotent.
     */
    public void leave() {
      synchronized (AdmissionQueue.this) {
        if (state == State.RUNNING && storm.hasBegun()) {
          long now = nanos.getAsLong();
          storm.onFinished(now - admittedNanos, running - 1, now);
        }
        extraSlots -= ownExtraSlots;
        ownExtraSlots = 0;
        become(State.OVER);
      }
      if (!isDone()) {
        complete(false);
      }
      admitQueued();
    }
  }

  /** How a request has reached the queue, which decides its priority during a retry storm. */
  enum Arrival {
    /** Its connection is ready to process it. */
    ESTABLISHED,
    /** Its connection must be set up first, which takes extra CPU time. */
    NEW,
    /**
     * It has waited in the operating system's accept queue, so its client may be about to leave.
     */
    DELAYED
  }

  private enum State {
    QUEUED,
    RUNNING,
    REFUSING,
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

  /**
   * The maximum number of overload refusals that may be in progress at once. Further requests are
   * queued instead of being refused immediately. A quarter of the concurrency limit applies if that
   * is lower.
   */
  static final int REFUSED = 16;

  /**
   * During a retry storm, one of this many admissions goes to the newest request, whatever its
   * {@link Arrival}. Such a turn may cost a setup and displace an established connection.
   */
  static final int STORM_CYCLE = 32;

  /**
   * During a retry storm, a request that will probably be too late starts only if fewer than this
   * many are running. The CPU time is better spent on accepting connections.
   */
  static final int DOUBTFUL = 2;

  /** During a retry storm, one of this many admissions is reserved for patient clients. */
  static final int PATIENT_CYCLE = 4;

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
  private final int maxSlots;
  // All queued requests in the order of their arrival, and two subsets of them. Requests that are
  // no longer queued are removed from the ends, or by the next sweep.
  private final Deque<Slot> waiting = new ArrayDeque<>();
  private final Deque<Slot> established = new ArrayDeque<>();
  private final Deque<Slot> undelayed = new ArrayDeque<>();
  private List<Slot> refused = new ArrayList<>(); // the slots that the next sweep completes
  private final AtomicBoolean isMeasuring = new AtomicBoolean();
  private final RetryStorm storm = new RetryStorm();
  private int limit = LEAST;
  private int queued;
  private int running;
  private int extraSlots;
  private int refusing;
  private int turn;
  private int entered;
  private boolean isSweepDue;

  /**
   * Creates an empty queue.
   *
   * @param executor the dispatcher on which requests run
   * @param nanos a monotonic clock
   * @param longestNanos once the oldest queued request has waited this long, new requests may be
   *     refused immediately
   * @param maxSlots the maximum number of requests in progress, at least 1
   */
  public AdmissionQueue(Executor executor, LongSupplier nanos, long longestNanos, int maxSlots) {
    this(
        executor,
        CompletableFuture.delayedExecutor(SWEEP_MILLIS, TimeUnit.MILLISECONDS, Runnable::run),
        nanos,
        longestNanos,
        maxSlots);
  }

  /**
   * Creates a queue with a custom timer, for tests.
   *
   * @param later runs a task after a short delay, even if the dispatcher is saturated
   */
  AdmissionQueue(
      Executor executor, Executor later, LongSupplier nanos, long longestNanos, int maxSlots) {
    this.executor = executor;
    this.later = later;
    this.nanos = nanos;
    this.longestNanos = longestNanos;
    this.maxSlots = maxSlots;
  }

  /** Enqueues a request. The slot is already complete unless the request has to wait. */
  public Slot enter() {
    return enter(Arrival.ESTABLISHED);
  }

  Slot enter(Arrival arrival) {
    long now = nanos.getAsLong();
    Slot slot = new Slot(now);
    synchronized (this) {
      if (hasRoom() && (arrival != Arrival.DELAYED || running < DOUBTFUL || !storm.isActive(now))) {
        slot.admit(now);
        entered++;
        slot.complete(true);
        if (running <= LEAST || entered % MEASURED != 0) {
          return slot;
        }
      } else if (refusing < Math.min(REFUSED, limit / 4) && isLate(now) && !storm.isActive(now)) {
        slot.become(State.REFUSING);
        slot.complete(false);
      } else {
        slot.become(State.QUEUED);
        storm.onQueued(now, !isSweepDue);
        waiting.add(slot);
        if (arrival != Arrival.DELAYED) {
          undelayed.add(slot);
        }
        if (arrival == Arrival.ESTABLISHED) {
          established.add(slot);
        }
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
   * Refuses the queued requests whose maximum wait has passed. Also measures the dispatcher delay,
   * because the CPU may have caught up while no request entered or left the queue. This method
   * reschedules itself until the queue is empty.
   */
  private void sweep() {
    long now = nanos.getAsLong();
    List<Slot> late;
    synchronized (this) {
      late = refused;
      refused = new ArrayList<>();
      for (Slot slot : waiting) {
        if (slot.isQueued() && slot.isOverdue(now)) {
          slot.become(State.OVER);
          late.add(slot);
        }
      }
      waiting.removeIf(slot -> !slot.isQueued());
      undelayed.removeIf(slot -> !slot.isQueued());
      established.removeIf(slot -> !slot.isQueued());
      isSweepDue = !waiting.isEmpty();
      if (isSweepDue) {
        storm.onQueued(now, false);
        later.execute(this::sweep);
      }
    }
    measure(now);
    late.forEach(slot -> slot.complete(false));
  }

  /**
   * Returns whether the queue is long, which means that more than {@link #USUAL} requests are
   * waiting.
   */
  synchronized boolean hasLongBacklog() {
    return queued > USUAL;
  }

  /** Returns whether clients are giving up on their queued requests. */
  public synchronized boolean isRetryStorm() {
    return storm.isActive(nanos.getAsLong());
  }

  /**
   * Records that a client gave up in the operating system's accept queue, after at most {@code
   * maxAgeNanos}.
   */
  synchronized void onAbandonedUnseen(long maxAgeNanos) {
    long now = nanos.getAsLong();
    storm.onQueued(now, !isSweepDue);
    storm.onAbandonedUnseen(maxAgeNanos, now);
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
    running += state == State.RUNNING ? change : 0;
    refusing += state == State.REFUSING ? change : 0;
  }

  private boolean hasRoom() {
    return running < Math.min(limit, storm.ceiling()) && running + extraSlots < maxSlots;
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

  private boolean isLate(long now) {
    Slot first = firstWaiting();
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
    } else if (firstWaiting() != null && usedSlots() < maxSlots && running < storm.ceiling()) {
      limit = Math.max(limit, running + 1);
      return true;
    }
    return false;
  }

  /** Admits as many queued requests as may run, and returns whether there were any. */
  private boolean admitQueued() {
    boolean hasAdmitted = false;
    for (Slot next = next(); next != null; next = next()) {
      Slot slot = next;
      executor.execute(() -> slot.complete(!slot.isAbandoned));
      hasAdmitted = true;
    }
    return hasAdmitted;
  }

  private synchronized Slot next() {
    if (!hasRoom() || firstWaiting() == null) {
      return null;
    }
    long now = nanos.getAsLong();
    Slot next = chooseNext(now);
    if (next != null) {
      next.admit(now);
      turn = (turn + 1) % STORM_CYCLE;
    }
    return next;
  }

  /** Returns the queued request that should run now, or null if none should. */
  private Slot chooseNext(long now) {
    Slot oldest = waiting.getFirst();
    if (!storm.isActive(now)) {
      return hasLongBacklog() && oldest.hasLittleTime() ? newestOf(waiting) : oldest;
    }
    long timeout = storm.clientTimeoutNanos();

    // A client is patient if it has waited clearly longer than the clients that leave.
    boolean isPatient = now - oldest.sinceNanos > timeout + timeout / 4;
    if (isPatient && turn % PATIENT_CYCLE == 0) {
      return oldest;
    }
    if (turn == 1) {
      return newestOf(waiting);
    }
    for (Deque<Slot> preferred : List.of(established, undelayed)) {
      Slot newest = newestOf(preferred);
      if (newest != null && now - newest.sinceNanos < timeout / 2) {
        return newest;
      }
    }
    if (isPatient) {
      return oldest;
    }
    return running < DOUBTFUL ? newestOf(waiting) : null;
  }

  /** Returns the newest request that is still queued, or null if there is none. */
  private static Slot newestOf(Deque<Slot> slots) {
    while (!slots.isEmpty() && !slots.peekLast().isQueued()) {
      slots.removeLast();
    }
    return slots.peekLast();
  }

  private Slot firstWaiting() {
    while (!waiting.isEmpty() && !waiting.peek().isQueued()) {
      waiting.poll();
    }
    return waiting.peek();
  }
}
