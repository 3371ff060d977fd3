package aitta.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** Runs test workers on parallel threads and propagates their failures. */
public final class Workers {
  private Workers() {}

  /** The task of one worker. Workers are numbered from 0. */
  public interface Task<T> {
    T run(int worker) throws Exception;
  }

  /**
   * Pauses a client for 10 ms between requests. Without this think time, a few clients would take
   * all CPU time away from nodes that are starting or moving data.
   */
  public static void think() {
    think(Duration.ofMillis(10));
  }

  public static void think(Duration time) {
    LockSupport.parkNanos(time.toNanos());
    if (Thread.interrupted()) {
      throw new CancellationException("the worker was interrupted");
    }
  }

  /**
   * Runs the task on {@code workers} threads and waits for all of them.
   *
   * @return each worker's result, in worker order
   * @throws AssertionError if a worker failed; the others are interrupted
   */
  public static <T> List<T> inParallel(int workers, Task<T> work) {
    try (Running<T> running = start(workers, work)) {
      return running.join();
    }
  }

  /** Like {@link #inParallel}, but returns immediately, so that the caller can inject faults. */
  public static <T> Running<T> start(int workers, Task<T> work) {
    ExecutorService threads = Executors.newFixedThreadPool(workers);
    List<Future<T>> futures = new ArrayList<>();
    AtomicReference<Throwable> failure = new AtomicReference<>();
    for (int i = 0; i < workers; i++) {
      int worker = i;
      Callable<T> task =
          () -> {
            try {
              return work.run(worker);
            } catch (Exception | Error e) {
              failure.compareAndSet(null, e);
              throw e;
            }
          };
      futures.add(threads.submit(task));
    }
    return new Running<>(threads, futures, failure);
  }

  public record Running<T>(
      ExecutorService threads, List<Future<T>> futures, AtomicReference<Throwable> failure)
      implements AutoCloseable {
    public List<T> join() {
      List<T> results = new ArrayList<>();
      for (Future<T> future : futures) {
        try {
          results.add(future.get());
        } catch (ExecutionException e) {
          throw new AssertionError("a worker failed: " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new AssertionError("the test was interrupted while it waited for its workers", e);
        }
      }
      return results;
    }

    /**
     * Returns whether all workers have ended.
     *
     * @throws AssertionError if any worker has failed, so that no test waits for its progress
     */
    public boolean isDone() {
      if (failure.get() != null) {
        throw new AssertionError("a worker failed: " + failure.get(), failure.get());
      }
      return futures.stream().allMatch(Future::isDone);
    }

    @Override
    public void close() {
      threads.shutdownNow();
    }
  }
}
