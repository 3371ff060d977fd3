package aitta.server.frontend.connection;

import aitta.core.fairness.Party;
import aitta.core.fairness.Scheduler;
import aitta.core.fairness.Tenant;
import aitta.server.support.metrics.AdmissionRefusal;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for all client ports of a node. The {@link Scheduler} makes the decisions; this
 * class gives it the time, and starts or refuses the requests. This class is thread-safe.
 */
public final class AdmissionQueue {
  /**
   * What the queue needs from its node.
   *
   * @param executor the dispatcher on which requests run
   * @param nanos the monotonic clock on which the store checks deadlines
   * @param unseenNanos see {@link PauseDetector#unseenNanos}
   * @param isSaturated see {@link aitta.server.support.throttle.LoadSensor#isSaturated}
   * @param onRefusal counts a refusal; must not block
   * @param maxRequests the maximum number of requests in progress, at least 1
   */
  public record Setup(
      Executor executor,
      LongSupplier nanos,
      LongSupplier unseenNanos,
      BooleanSupplier isSaturated,
      BiConsumer<Tenant, AdmissionRefusal> onRefusal,
      int maxRequests) {}

  /**
   * The state of the queue, and its totals since the start.
   *
   * @param waitedNanos the sum of the times for which the admitted requests were queued
   */
  public record Statistics(long limit, long seats, int queued, long admitted, long waitedNanos) {}

  /**
   * A request's slot in the admission queue. It completes with true when the request may run, or
   * with false if the request must be refused. An admitted request must call {@link #leave}.
   */
  public final class Slot extends CompletableFuture<Boolean> {
    private final long arrivalNanos;
    private final long timeoutNanos;
    private final BooleanSupplier isAbandoned;
    private final Scheduler.Ticket<Slot> ticket;
    private final AtomicBoolean hasLeft = new AtomicBoolean();
    private final AtomicLong furtherBytes = new AtomicLong();
    private final AtomicReference<@Nullable AdmissionRefusal> refusal = new AtomicReference<>();

    /** Enqueues the request. The caller holds the queue's monitor. */
    private Slot(Entry entry, long now) {
      arrivalNanos = now - entry.ageNanos();
      timeoutNanos = entry.timeoutNanos();
      isAbandoned = entry.isAbandoned();
      ticket =
          scheduler.enqueue(
              this,
              entry.party(),
              entry.bytes(),
              entry.continued(),
              now,
              arrivalNanos + Scheduler.maxWaitNanos(timeoutNanos, entry.bytes()));
    }

    /** Returns the time from which the request's timeout counts, on the queue's clock. */
    public long arrivalNanos() {
      return arrivalNanos;
    }

    /** Returns the time since {@link #arrivalNanos}. */
    public long ageNanos() {
      return setup.nanos().getAsLong() - arrivalNanos;
    }

    /** Returns whether the request's time was used up before it entered, as by a pause. */
    public boolean isExpiredOnEntry() {
      return ticket.isExpired(ticket.enqueuedNanos());
    }

    /** Returns why a slot that has completed with false was refused. */
    public AdmissionRefusal refusal() {
      return Objects.requireNonNullElse(refusal.get(), AdmissionRefusal.CLOSED);
    }

    /**
     * Returns a new slot for a request that has left this one to wait for its body. The time of the
     * upload does not count towards the timeout.
     *
     * @param waitedNanos the age of the request when it was admitted
     */
    public Slot resume(long waitedNanos, long bodyBytes) {
      long age = Math.min(ageNanos(), unseenNanos() + waitedNanos);
      return enter(new Entry(ticket.party(), bodyBytes, ticket, age, timeoutNanos, isAbandoned));
    }

    /**
     * Returns a slot for one part of this request, such as an operation of a batch. It precedes the
     * later requests of the tenant, and is queued even if the client has closed.
     *
     * @param timeout the time from now in which the part must be complete
     */
    public Slot forPart(long bytes, Duration timeout) {
      return enter(new Entry(ticket.party(), bytes, ticket, 0, timeout.toNanos(), isAbandoned));
    }

    /** Acts like {@link #forPart}, but queues the part last, because a stream may never end. */
    public Slot forPage(long bytes, Duration timeout) {
      return enter(new Entry(ticket.party(), bytes, null, 0, timeout.toNanos(), isAbandoned));
    }

    /** Records work that was not known on entry, such as the size of the response. */
    public void charge(long bytes) {
      furtherBytes.addAndGet(bytes);
    }

    /** Records that the request has succeeded, whether or not its client is still waiting. */
    public void succeeded() {
      synchronized (AdmissionQueue.this) {
        if (isAbandoned.getAsBoolean()) {
          scheduler.onAbandoned(ticket, setup.nanos().getAsLong());
        } else {
          scheduler.onDelivered(ticket);
        }
      }
    }

    /** Refuses the request of a client that has closed, unless it has been admitted already. */
    public void withdraw() {
      if (refuse(AdmissionRefusal.CLOSED)) {
        synchronized (AdmissionQueue.this) {
          scheduler.onAbandoned(ticket, setup.nanos().getAsLong());
        }
      }
    }

    private boolean refuse(AdmissionRefusal cause) {
      if (isDone() || !refusal.compareAndSet(null, cause) || !complete(false)) {
        return false;
      }
      release();
      if (ticket.party() instanceof Tenant tenant) {
        setup.onRefusal().accept(tenant, cause);
      }
      return true;
    }

    /**
     * Releases the slot of a request that is complete or no longer needs the CPU. Idempotent.
     *
     * <p>On a saturated node, the release waits for its turn on the dispatcher. Otherwise requests
     * that complete at once, such as invalid ones, would never reach the limit.
     */
    public void leave() {
      if (hasLeft.getAndSet(true)) {
        return;
      }
      complete(false);
      if (setup.isSaturated().getAsBoolean()) {
        setup.executor().execute(this::release);
      } else {
        release();
      }
    }

    private void release() {
      synchronized (AdmissionQueue.this) {
        scheduler.finish(ticket, furtherBytes.get());
      }
      admitQueued(null);
    }

    private void start(long now) {
      if (ticket.isExpired(now)) {
        refuse(AdmissionRefusal.TIMEOUT);
      } else if (complete(true)) {
        admitted.increment();
        waitedNanos.add(now - ticket.enqueuedNanos());
      }
    }
  }

  private record Entry(
      Party party,
      long bytes,
      Scheduler.@Nullable Ticket<Slot> continued,
      long ageNanos,
      long timeoutNanos,
      BooleanSupplier isAbandoned) {}

  private final Setup setup;
  private final Executor later;
  private final LongAdder admitted = new LongAdder();
  private final LongAdder waitedNanos = new LongAdder();
  // This object's monitor guards the following fields.
  private final Scheduler<Slot> scheduler;
  private boolean isTickDue;

  public AdmissionQueue(Setup setup) {
    this(
        setup,
        CompletableFuture.delayedExecutor(
            Scheduler.TICK.toNanos(), TimeUnit.NANOSECONDS, Runnable::run));
  }

  /**
   * Creates a queue with a custom timer, for tests.
   *
   * @param later runs a task after a tick, even if the dispatcher is saturated
   */
  AdmissionQueue(Setup setup, Executor later) {
    this.setup = setup;
    this.later = later;
    this.scheduler = new Scheduler<>(setup.maxRequests());
  }

  /** Returns the age with which a request enters now; see {@link PauseDetector#unseenNanos}. */
  public long unseenNanos() {
    return setup.unseenNanos().getAsLong();
  }

  /** Returns whether a recent pause would use up the time of a request that entered now. */
  public boolean wouldExpire(Duration timeout) {
    return unseenNanos() > Scheduler.maxWaitNanos(timeout.toNanos(), 0);
  }

  /** Returns the earliest time at which input that is seen now may have arrived. */
  public long arrivalNanos() {
    return setup.nanos().getAsLong() - unseenNanos();
  }

  /**
   * Enqueues a request. The slot is already complete unless the request has to wait.
   *
   * @param bytes the size of the request, as far as it has arrived
   * @param isAbandoned whether the client has closed without its response; must not block
   */
  public Slot enter(Tenant tenant, long bytes, Duration timeout, BooleanSupplier isAbandoned) {
    long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
    return enter(new Entry(tenant, bytes, null, unseenNanos(), timeoutNanos, isAbandoned));
  }

  /**
   * Enqueues a request that touches no data, so that a flood of them cannot take the CPU. The
   * request must run even if its slot completes with false, which takes less than a second.
   *
   * @return null if the request needs no slot, because the node is not saturated
   */
  public @Nullable Slot enterWithoutData(Tenant tenant) {
    Party own = new Party.WithoutData(tenant);
    synchronized (this) {
      if (!setup.isSaturated().getAsBoolean() && !scheduler.isWaiting(own)) {
        return null;
      }
    }
    return enter(new Entry(own, 0, null, 0, TimeUnit.SECONDS.toNanos(1), () -> false));
  }

  private Slot enter(Entry entry) {
    long now = setup.nanos().getAsLong();
    Slot slot;
    synchronized (this) {
      slot = new Slot(entry, now);
      if (!isTickDue) {
        isTickDue = true;
        later.execute(this::tick);
      }
      if (slot.isExpiredOnEntry()) {
        slot.refuse(unseenNanos() > 0 ? AdmissionRefusal.PAUSE : AdmissionRefusal.TIMEOUT);
      } else if (admitQueued(slot)) {
        slot.start(now);
      }
    }
    return slot;
  }

  private void tick() {
    long now = setup.nanos().getAsLong();
    boolean isSaturated = setup.isSaturated().getAsBoolean();
    List<Scheduler.Ticket<Slot>> refused;
    synchronized (this) {
      refused = scheduler.tick(now, isSaturated, slot -> !slot.isAbandoned.getAsBoolean());
      isTickDue = !scheduler.isIdle();
      if (isTickDue) {
        later.execute(this::tick);
      }
    }
    admitQueued(null);
    for (Scheduler.Ticket<Slot> ticket : refused) {
      boolean isExpired = ticket.isExpired(now);
      ticket.request().refuse(isExpired ? AdmissionRefusal.TIMEOUT : AdmissionRefusal.IMPATIENT);
    }
  }

  /**
   * Starts as many queued requests as may run, each in its own task.
   *
   * @param own a request that the caller starts itself, or null
   * @return whether that request was admitted
   */
  private synchronized boolean admitQueued(@Nullable Slot own) {
    boolean isAdmitted = false;
    for (var ticket = scheduler.next(); ticket != null; ticket = scheduler.next()) {
      Slot slot = ticket.request();
      if (slot == own) {
        isAdmitted = true;
      } else {
        setup.executor().execute(() -> slot.start(setup.nanos().getAsLong()));
      }
    }
    return isAdmitted;
  }

  /** Returns the number of requests that wait for admission. */
  public synchronized int queued() {
    return scheduler.queued();
  }

  /** Returns the number of requests in progress. */
  public synchronized int usedSlots() {
    return scheduler.running();
  }

  public synchronized Statistics statistics() {
    return new Statistics(
        scheduler.limit(), scheduler.seats(), queued(), admitted.sum(), waitedNanos.sum());
  }
}
