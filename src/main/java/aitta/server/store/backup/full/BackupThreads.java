package aitta.server.store.backup.full;

import aitta.api.Json;
import aitta.server.support.concurrent.Daemons;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs the steps of backups. The folder of backups may be on a network disk that hangs for good,
 * and a thread with it, so nothing else may depend on these threads.
 */
public final class BackupThreads {
  static final int MOST = 16;
  private static final int IDLE_SECONDS = 10;

  // Nothing waits for a thread, as it might do so forever.
  private final Executor threads =
      new ThreadPoolExecutor(
          0,
          MOST,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Daemons.named("aitta-backup"));

  /**
   * Runs a step, or answers at once that there is no thread for it.
   *
   * @param step returns the answer of {@link BackupSteps}
   */
  public CompletionStage<String> answer(Supplier<String> step) {
    try {
      return CompletableFuture.supplyAsync(step, threads);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedStage(
          Json.text(
              BackupSteps.failed(
                  "all "
                      + MOST
                      + " threads for backups are busy: does the folder of backups hang?")));
    }
  }
}
