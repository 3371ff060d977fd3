package aitta.server.support.throttle;

import aitta.server.support.throttle.ThrottledRate.LoadSample;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Measures how long requests wait for this node's threads, and throttles transfers accordingly.
 * Measures only while there are transfers. Safe for use by many threads.
 */
public final class QueueDelayProbe {
  /** Time between two ticks. */
  public static final Duration INTERVAL = Duration.ofMillis(20);

  private static final int TICKS_PER_SAMPLE = 10;

  /** Ticks without a transfer after which measuring stops. */
  private static final int IDLE_TICKS = 250;

  /**
   * Delay from which a probe counts as late. Small, since a request waits for several threads on
   * several nodes.
   */
  private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final List<Queue> queues;
  private final LongSupplier requests;
  private final LongSupplier nanos;
  private final List<ThrottledRate> rates = new CopyOnWriteArrayList<>();
  private volatile boolean used;

  // Used only by tick().
  private int ticksLeft;
  private int ticks;
  private long sampleStartNanos;
  private long sampleStartRequests;

  /**
   * @param served executors that serve requests
   * @param requests number of requests since the start
   * @param nanos monotonic clock
   */
  public QueueDelayProbe(List<Executor> served, LongSupplier requests, LongSupplier nanos) {
    this.queues = served.stream().map(executor -> new Queue(executor, nanos)).toList();
    this.requests = requests;
    this.nanos = nanos;
  }

  /**
   * Makes a rate that is throttled while requests wait.
   *
   * @param setting highest rate in bytes per second, read each time
   */
  public Rate throttling(LongSupplier setting) {
    ThrottledRate rate = new ThrottledRate(setting);
    rates.add(rate);
    return new Rate() {
      @Override
      public long bytesPerSecond() {
        return rate.bytesPerSecond();
      }

      @Override
      public int concurrency(int max) {
        return rate.concurrency(max);
      }

      @Override
      public void sent(long bytes) {
        rate.sent(bytes);
        used = true;
      }
    };
  }

  /**
   * Takes one measurement. To be called once per {@link #INTERVAL}, by one thread at a time. Never
   * blocks.
   */
  public void tick() {
    if (used) {
      used = false;
      if (ticksLeft == 0) {
        beginSample();
      }
      ticksLeft = IDLE_TICKS;
    }
    if (ticksLeft == 0) {
      return;
    }
    ticksLeft--;
    queues.forEach(Queue::probe);
    ticks++;
    if (ticks == TICKS_PER_SAMPLE) {
      finishSample();
      beginSample();
    }
  }

  private void beginSample() {
    ticks = 0;
    sampleStartNanos = nanos.getAsLong();
    sampleStartRequests = requests.getAsLong();
  }

  private void finishSample() {
    long elapsedNanos = nanos.getAsLong() - sampleStartNanos;
    long newRequests = requests.getAsLong() - sampleStartRequests;
    LoadSample worst = new LoadSample(elapsedNanos, newRequests, 0, 0);
    for (Queue queue : queues) {
      LoadSample sample = queue.sample(elapsedNanos, newRequests);
      worst = sample.lateShare() > worst.lateShare() ? sample : worst;
    }
    for (ThrottledRate rate : rates) {
      rate.update(worst);
    }
  }

  /** Measures the queue of one executor. */
  private static final class Queue {
    private final Executor threads;
    private final LongSupplier nanos;
    private final AtomicBoolean waits = new AtomicBoolean();
    private final AtomicInteger probes = new AtomicInteger();
    private final AtomicInteger late = new AtomicInteger();
    private volatile long sinceNanos;

    private Queue(Executor threads, LongSupplier nanos) {
      this.threads = threads;
      this.nanos = nanos;
    }

    /** Sends a probe. If the last one still waits, it is counted again instead. */
    private void probe() {
      if (waits.compareAndSet(false, true)) {
        sinceNanos = nanos.getAsLong();
        threads.execute(
            () -> {
              count();
              waits.set(false);
            });
      } else {
        count();
      }
    }

    private void count() {
      probes.incrementAndGet();
      if (nanos.getAsLong() - sinceNanos > LATE_NANOS) {
        late.incrementAndGet();
      }
    }

    private LoadSample sample(long elapsedNanos, long newRequests) {
      return new LoadSample(elapsedNanos, newRequests, probes.getAndSet(0), late.getAndSet(0));
    }
  }
}
