package aitta.server.persistence;

import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.StorageException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Knows whether the disk is too full for new data. A timer updates it, each write asks it. */
public final class DiskWatch implements BooleanSupplier {
  private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);

  /**
   * Failed flushes after which the storage is opened again, as RocksDB may not notice that the disk
   * has recovered. It looks for room every 5 s itself.
   */
  static final int MOST_FAILURES = 10;

  private final Supplier<DiskSpace> space;
  private final Supplier<Optional<StorageException>> failure;
  private final Runnable flush;
  private volatile boolean full;
  private int failures; // used by the timer's thread alone

  /**
   * @param space supplies the free space
   * @param failure supplies the reason why the last write or flush failed
   * @param flush writes everything to disk; may throw a {@link StorageException}
   */
  public DiskWatch(
      Supplier<DiskSpace> space, Supplier<Optional<StorageException>> failure, Runnable flush) {
    this.space = space;
    this.failure = failure;
    this.flush = flush;
  }

  /** Checks the free space. */
  public void look() {
    try {
      DiskSpace now = space.get();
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
   * Whether the storage has to be opened again, as it still fails after several attempts. Each call
   * is one attempt. Never while the disk is full: it could not be opened then.
   */
  public boolean isStuck() {
    if (full || failure.get().isEmpty()) {
      failures = 0;
      return false;
    }
    try {
      flush.run();
      failures = 0;
    } catch (StorageException e) {
      failures++;
      LOG.error("The storage accepts no writes after {} attempts: {}", failures, e.getMessage());
    }
    return failures == MOST_FAILURES;
  }

  @Override
  public boolean getAsBoolean() {
    return full;
  }
}
