package aitta.server.support.throttle;

import aitta.server.support.memory.Account;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Detects that more work would only wait, on this node or on the owners that it sends requests to.
 * Admission control and background work both follow this one signal. It measures queueing instead
 * of latency, so a distant owner does not count as load (Nichols and Jacobson, <em>Controlling
 * Queue Delay</em>, 2012). This class is thread-safe.
 */
public final class LoadSensor {
  /** The delay between two calls of {@link #tick}. Pekko's scheduler adds about 10 ms to it. */
  public static final Duration INTERVAL = Duration.ofMillis(20);

  /**
   * A task that waits longer than this for a thread is late. A write consists of about twenty
   * consecutive tasks, so this delay adds 100 ms to it. A lower value admits fewer small writes at
   * once, which costs throughput.
   */
  private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /**
   * The disk is behind if more than one part in this many of the account for storing is in use.
   * That is at most 2 MiB by default, which a slow disk writes in 20 ms. Large writes keep the
   * dispatchers free, and with a quarter of the account they delayed others by over 300 ms.
   */
  private static final int STORING_PARTS = 32;

  /**
   * A dispatcher has stalled if a task waits for this many ticks, which is more than the default
   * timeout of a request. Ticks are counted instead of time, so that a pause of the process is not
   * a stall.
   */
  private static final int STALLED_TICKS = 100;

  /** Measures how long an empty task waits for a thread of one dispatcher. */
  private final class Probe {
    private final Executor dispatcher;
    private final AtomicInteger ticks = new AtomicInteger(); // since the last task ran
    private volatile boolean isLate;

    Probe(Executor dispatcher) {
      this.dispatcher = dispatcher;
    }

    void tick() {
      if (ticks.getAndIncrement() == 0) {
        long submitted = nanos.getAsLong();
        dispatcher.execute(() -> {
          isLate = nanos.getAsLong() - submitted > LATE_NANOS;
          ticks.set(0);
        });
      }
    }

    boolean isLate() {
      return isLate || ticks.get() > 1;
    }
  }

  private final Probe requests;
  private final Probe storage;
  private final Account storing;
  private final LongSupplier nanos;
  private final List<Pace> paces = new CopyOnWriteArrayList<>();
  // Since the last tick: the lead of the responses from busy peers over those from other peers.
  private final AtomicInteger busyResponses = new AtomicInteger();
  private final AtomicBoolean hasOwnerRefused = new AtomicBoolean();
  private volatile boolean areOwnersBusy;

  /**
   * Creates a sensor that reports no load until its first tick.
   *
   * @param requests the default dispatcher
   * @param storage the dispatcher of the replicas
   * @param storing the account for the data that waits to be written
   * @param nanos a monotonic clock
   */
  public LoadSensor(Executor requests, Executor storage, Account storing, LongSupplier nanos) {
    this.requests = new Probe(requests);
    this.storage = new Probe(storage);
    this.storing = storing;
    this.nanos = nanos;
  }

  /** Takes one measurement without blocking. Call this method from one thread at a time. */
  public void tick() {
    areOwnersBusy = (busyResponses.getAndSet(0) > 0) | hasOwnerRefused.getAndSet(false);
    boolean isSaturated = isSaturated();
    paces.forEach(pace -> pace.tick(isSaturated));
    requests.tick();
    storage.tick();
  }

  /** Returns whether work waits for this node's threads or its disk. Peers are notified of that. */
  public boolean isBusy() {
    return requests.isLate()
        || storage.isLate()
        || storing.used() > storing.capacity() / STORING_PARTS;
  }

  /**
   * Returns whether this node is busy, most recent responses came from busy peers, or a request was
   * refused for overload after its admission.
   */
  public boolean isSaturated() {
    return areOwnersBusy || isBusy();
  }

  /**
   * Returns whether the replicas' dispatcher has stopped running tasks, as it does when all its
   * threads block on a stalled disk.
   */
  public boolean isStorageStalled() {
    return storage.ticks.get() > STALLED_TICKS;
  }

  /** Records that a peer has responded to a request of this node. */
  public void onResponse(boolean isPeerBusy) {
    busyResponses.addAndGet(isPeerBusy ? 1 : -1);
  }

  /** Records that a coordinator or an owner had no room for an admitted request. */
  public void onRefusal() {
    hasOwnerRefused.set(true);
  }

  /** Returns a new limit for work that yields to the requests that {@code counted} counts. */
  public Pace pacing(int minimum, LongSupplier counted) {
    Pace pace = new Pace(minimum, counted);
    paces.add(pace);
    return pace;
  }
}
