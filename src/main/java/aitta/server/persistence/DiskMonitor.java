package aitta.server.persistence;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether the disk is too full to accept new data. A timer updates the flag, and every write
 * checks it.
 */
public final class DiskMonitor implements BooleanSupplier {
  private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);

  /**
   * The number of consecutive failed flushes after which the store is reopened, because RocksDB may
   * not notice that the disk has recovered. RocksDB itself checks for free space every 5 seconds.
   */
  static final int MAX_FAILURES = 10;

  private final Supplier<DiskSpace> space;
  private final Supplier<Optional<StorageException>> failure;
  private final Runnable flush;
  private volatile boolean full;
  private volatile long usableBytes;
  private int failures; // accessed only by the timer thread

  /**
   * Creates a monitor for one store.
   *
   * @param space supplies the free disk space
   * @param failure supplies the reason why the last write or flush failed
   * @param flush flushes the store to disk; may throw a {@link StorageException}
   */
  public DiskMonitor(
      Supplier<DiskSpace> space, Supplier<Optional<StorageException>> failure, Runnable flush) {
    this.space = space;
    this.failure = failure;
    this.flush = flush;
  }

  /** Reads the free disk space and updates the disk-full flag. */
  public void checkFreeSpace() {
    try {
      DiskSpace now = space.get();
      usableBytes = now.usableBytes();
      if (now.full() != full) {
        full = now.full();
        LOG.warn(
            full
                ? "The disk has {} bytes left, less than the reserve of {}: this node accepts no new data"
                : "The disk has {} bytes left, more than the reserve of {}: this node accepts new data again",
            now.usableBytes(),
            now.reserveBytes());
      }
    } catch (StorageException e) {
      LOG.error("Cannot read the free space of the disk: {}", e.getMessage());
    }
  }

  /**
   * Retries the flush if the store is failing, and returns true once enough retries have failed
   * that the store must be reopened. Returns false while the disk is full, because reopening would
   * fail too.
   */
  public boolean needsReopen() {
    if (full || failure.get().isEmpty()) {
      failures = 0;
      return false;
    }
    try {
      flush.run();
      failures = 0;
    } catch (StorageException e) {
      failures++;
      LOG.error(
          "The storage accepts no writes after {} flush attempts; check the disk: {}",
          failures,
          e.getMessage());
    }
    return failures == MAX_FAILURES;
  }

  /**
   * Writes one byte to a temporary file, and blocks until it is on disk.
   *
   * @throws UncheckedIOException if that fails
   */
  public static void fsyncIn(Path directory) {
    try (FileChannel file =
        FileChannel.open(directory.resolve("disk-probe"), CREATE, WRITE, DELETE_ON_CLOSE)) {
      file.write(ByteBuffer.allocate(1));
      file.force(false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the free space that the last check found. */
  public long usableBytes() {
    return usableBytes;
  }

  @Override
  public boolean getAsBoolean() {
    return full;
  }
}
