package aitta.server.store.backup;

import aitta.core.model.ExplainedFailure;
import aitta.server.store.backup.full.NodeBackup;
import aitta.server.store.backup.storage.BackupStorage;
import aitta.server.support.concurrent.Daemons;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the space that interrupted backups still use: unfinished uploads in the storage, and the
 * checkpoints of a backup that has timed out. It has its own thread, because the storage can hang.
 */
final class BackupCleanup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCleanup.class);
  private static final long INTERVAL_SECONDS = 15;

  private final BackupStorage root;
  private final String node;
  private final NodeBackup backup;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(Daemons.named("aitta-backup-cleanup"));
  private boolean isFailing;

  BackupCleanup(BackupStorage root, String node, NodeBackup backup) {
    this.root = root;
    this.node = node;
    this.backup = backup;
  }

  /** Starts the first cleanup at once, which also reports a wrong endpoint or wrong credentials. */
  void start() {
    thread.scheduleWithFixedDelay(this::run, 0, INTERVAL_SECONDS, TimeUnit.SECONDS);
  }

  private void run() {
    try {
      backup.abortIfStalled();
      root.discardAbandonedFiles(node);
      isFailing = false;
    } catch (IOException | RuntimeException | LinkageError e) {
      if (!isFailing && !thread.isShutdown()) {
        LOG.warn("backup cleanup failed and will be retried: {}", ExplainedFailure.explain(e));
      }
      isFailing = true;
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
