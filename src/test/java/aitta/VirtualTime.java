package aitta;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.clock.NodeClock;
import aitta.testing.TestLimits;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.event.LoggingAdapter;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * Virtual time for an actor system that was created with {@link #config}. Time advances only when
 * the test advances it, and only after the actors have processed all pending work. A JVM can run
 * only one such system at a time.
 */
public final class VirtualTime {
  private static final long SETTLE_TIMEOUT_NANOS = TestLimits.WAIT.toNanos();
  private static final Duration MAX_WAIT = Duration.ofMinutes(3);
  // The number of queued or running tasks of all actors.
  private static final AtomicInteger PENDING_TASKS = new AtomicInteger();
  // Tasks for the test thread to run. This queue's monitor guards the queue and isSettling.
  private static final Queue<Runnable> TEST_THREAD_TASKS = new ArrayDeque<>();
  private static boolean isSettling; // While true, new tasks are queued for the test thread.

  private final Timers timers;

  private VirtualTime(Timers timers) {
    this.timers = timers;
  }

  public static Config config() {
    return ConfigFactory.parseString(
        """
        pekko.scheduler.implementation = "%1$s"
        pekko.actor.internal-dispatcher = "pekko.actor.default-dispatcher"
        pekko.actor.default-dispatcher.executor = "%2$s"
        aitta.storage-dispatcher.executor = "%2$s"
        """
            .formatted(Timers.class.getName(), Threads.class.getName()));
  }

  public static VirtualTime of(ActorSystem<?> system) {
    return new VirtualTime((Timers) Adapter.toClassic(system).scheduler());
  }

  /** Returns the virtual time in nanoseconds since the actor system started. */
  public long nanos() {
    return timers.nanos();
  }

  /** Schedules a task to run after a virtual delay, on the thread that advances the time. */
  public void after(Duration delay, Runnable what) {
    timers.add(delay.toNanos(), what);
  }

  /**
   * Advances the time. Due timers fire in order, and the actors become idle after each one. All
   * work that a timer causes runs on the calling thread, so its order is the same in every run.
   */
  public void advance(Duration duration) {
    long until = timers.nanos() + duration.toNanos();
    settle();
    boolean hasFired = true;
    while (hasFired) {
      beginSettling();
      try {
        hasFired = timers.fireNext(until);
      } finally {
        settle();
      }
    }
  }

  /**
   * Advances the time in small steps until a condition holds. The condition must depend only on
   * actors and timers, because this method does not wait for other threads or for the network.
   */
  public void advanceUntil(BooleanSupplier condition) {
    long until = nanos() + MAX_WAIT.toNanos();
    advance(Duration.ZERO);
    while (!condition.getAsBoolean()) {
      assertThat(nanos()).as("virtual time while waiting for the condition").isLessThan(until);
      advance(Duration.ofMillis(1));
    }
  }

  /** Advances the time until a future is complete, and returns its result. */
  public <T> T get(CompletableFuture<T> future) {
    advanceUntil(future::isDone);
    return future.join();
  }

  /** Returns a clock that shows the virtual time, beginning at the current wall-clock time. */
  public NodeClock clock() {
    long beginMillis = System.currentTimeMillis() - nanos() / 1_000_000;
    return new NodeClock(() -> beginMillis + nanos() / 1_000_000, this::nanos, Duration.ofDays(1));
  }

  /** Runs pending actor tasks until all actors are idle, without advancing the time. */
  public void settle() {
    long begin = System.nanoTime();
    beginSettling();
    while (!isSettled()) {
      Runnable task = next();
      if (task != null) {
        runHere(task);
      } else if (System.nanoTime() - begin > SETTLE_TIMEOUT_NANOS) {
        throw new IllegalStateException("the actors did not become idle within " + TestLimits.WAIT);
      } else {
        LockSupport.parkNanos(20_000); // A dispatcher thread is still running a task.
      }
    }
  }

  private static void beginSettling() {
    synchronized (TEST_THREAD_TASKS) {
      isSettling = true;
    }
  }

  private static boolean isSettled() {
    synchronized (TEST_THREAD_TASKS) {
      isSettling = PENDING_TASKS.get() > 0;
      return !isSettling;
    }
  }

  private static Runnable next() {
    synchronized (TEST_THREAD_TASKS) {
      return TEST_THREAD_TASKS.poll();
    }
  }

  private static void runHere(Runnable task) {
    try {
      task.run();
    } finally {
      PENDING_TASKS.decrementAndGet();
    }
  }

  private record Timer(long at, long number, Runnable what, AtomicBoolean over)
      implements Cancellable {
    @Override
    public boolean cancel() {
      return over.compareAndSet(false, true);
    }

    @Override
    public boolean isCancelled() {
      return over.get();
    }
  }

  /** A scheduler that uses virtual time. Pekko instantiates it by reflection. */
  public static final class Timers extends AbstractScheduler {
    private final PriorityQueue<Timer> waiting =
        new PriorityQueue<>(Comparator.comparingLong(Timer::at).thenComparing(Timer::number));
    private long nanos;
    private long last;

    public Timers(Config config, LoggingAdapter log, ThreadFactory threads) {}

    private synchronized long nanos() {
      return nanos;
    }

    /** Fires the next timer that is due by {@code until}, and returns whether there was one. */
    private boolean fireNext(long until) {
      Timer next;
      synchronized (this) {
        boolean isDue = !waiting.isEmpty() && waiting.peek().at() <= until;
        next = isDue ? waiting.remove() : null;
        nanos = isDue ? Math.max(nanos, next.at()) : until;
      }
      if (next != null && next.cancel()) {
        next.what().run();
      }
      return next != null;
    }

    private synchronized Cancellable add(long delayNanos, Runnable what) {
      Timer timer = new Timer(nanos + delayNanos, last++, what, new AtomicBoolean());
      waiting.add(timer);
      return timer;
    }

    @Override
    public Cancellable scheduleOnce(
        FiniteDuration delay, Runnable what, ExecutionContext executor) {
      return add(delay.toNanos(), () -> executor.execute(what));
    }

    /** Aitta does not use this method, but Pekko's interface still requires it. */
    @Override
    @Deprecated
    public Cancellable schedule(
        FiniteDuration first, FiniteDuration interval, Runnable what, ExecutionContext executor) {
      return scheduleWithFixedDelay(first, interval, what, executor);
    }

    @Override
    public double maxFrequency() {
      return 1e9;
    }
  }

  /**
   * An executor that counts pending tasks, and hands new tasks to the test thread while that thread
   * is in {@link VirtualTime#settle}. Pekko instantiates it by reflection.
   */
  public static final class Threads extends ExecutorServiceConfigurator {
    public Threads(Config config, DispatcherPrerequisites prerequisites) {
      super(config, prerequisites);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
      return () ->
          new ThreadPoolExecutor(4, 4, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads) {
            {
              // Pekko shuts down an executor on a timer, which never fires after the test's end.
              allowCoreThreadTimeOut(true);
            }

            @Override
            public void execute(Runnable task) {
              synchronized (TEST_THREAD_TASKS) {
                PENDING_TASKS.incrementAndGet();
                if (isSettling) {
                  TEST_THREAD_TASKS.add(task);
                  return;
                }
              }
              super.execute(task);
            }

            @Override
            protected void afterExecute(Runnable task, Throwable failure) {
              PENDING_TASKS.decrementAndGet();
            }
          };
    }
  }
}
