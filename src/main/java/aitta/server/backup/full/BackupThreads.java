package aitta.server.backup.full;

import aitta.server.support.concurrent.Daemons;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A dedicated thread pool for the steps of backups. The storage may be a network disk that blocks a
 * thread forever, so nothing else may depend on these threads.
 */
public final class BackupThreads {
  static final int MAX_THREADS = 16;
  private static final int IDLE_SECONDS = 10;

  // The pool has no queue, because a queued step could wait forever for a thread.
  private final Executor threads =
      new ThreadPoolExecutor(
          0,
          MAX_THREADS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Daemons.named("aitta-backup"));

  /**
   * Runs a step, or responds immediately with a failure if all threads are busy.
   *
   * @param failure builds the response from the reason for the failure
   */
  public <T> CompletionStage<T> submit(Supplier<T> step, Function<String, T> failure) {
    try {
      return CompletableFuture.supplyAsync(step, threads);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedStage(
          failure.apply(
              "all "
                  + MAX_THREADS
                  + " backup threads are busy; check whether the backup storage is responding"));
    }
  }
}
