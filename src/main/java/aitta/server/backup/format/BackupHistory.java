package aitta.server.backup.format;

import aitta.api.text.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers across restarts when this node's backups last succeeded. The file is on the node's own
 * disk, because the backup storage cannot be asked while it fails. Only monitoring depends on the
 * file, so it is not fsynced, and a damaged file is ignored. This class is thread-safe.
 */
public final class BackupHistory {
  private static final Logger LOG = LoggerFactory.getLogger(BackupHistory.class);

  /**
   * The latest outcomes. Times are in epoch milliseconds.
   *
   * @param continuous the name of the continuous backup, or null if none is scheduled
   * @param savedMillis when that backup last succeeded, or when it began if it never has
   * @param incomplete the name of the latest one-time backup, or null if that backup is complete
   * @param completeMillis the start of the last complete one-time backup, or 0
   */
  public record Latest(
      @Nullable String continuous,
      long savedMillis,
      @Nullable String incomplete,
      long completeMillis) {}

  private final Path file;
  private volatile Latest latest = new Latest(null, 0, null, 0);

  public BackupHistory(Path file) {
    this.file = file;
    try {
      latest = Files.exists(file) ? Json.MAPPER.readValue(file.toFile(), Latest.class) : latest;
    } catch (IOException e) {
      LOG.warn("Ignoring {}; the ages of backups start again: {}", file, e.getMessage());
    }
  }

  /** Never blocks. */
  public Latest latest() {
    return latest;
  }

  public synchronized void continuousSaved(@Nullable String name, Instant until) {
    keep(new Latest(name, until.toEpochMilli(), latest.incomplete(), latest.completeMillis()));
  }

  public synchronized void oneTimeStarted(String name) {
    keep(new Latest(latest.continuous(), latest.savedMillis(), name, latest.completeMillis()));
  }

  public synchronized void oneTimeCompleted(Instant started) {
    keep(new Latest(latest.continuous(), latest.savedMillis(), null, started.toEpochMilli()));
  }

  private void keep(Latest next) {
    latest = next;
    try {
      Path written =
          Files.write(file.resolveSibling(file.getFileName() + ".new"), Json.bytes(next));
      Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      LOG.warn("Cannot record the outcome of a backup in {}: {}", file, e.getMessage());
    }
  }
}
