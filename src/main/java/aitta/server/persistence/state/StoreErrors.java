package aitta.server.persistence.state;

import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.util.Optional;
import java.util.Set;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Records the failures of a store's writes and flushes. This class is thread-safe. */
final class StoreErrors {
  private final RocksDB rocks;
  private volatile CorruptionException damage;
  private volatile StorageException last;

  StoreErrors(RocksDB rocks) {
    this.rocks = rocks;
  }

  /** Returns the corruption that stopped all writes, if any. */
  Optional<CorruptionException> damage() {
    return Optional.ofNullable(damage);
  }

  /** Returns the reason why the last write or flush failed, or empty if it succeeded. */
  Optional<StorageException> last() {
    return Optional.ofNullable(last);
  }

  void succeeded() {
    if (last != null) {
      last = null;
    }
  }

  /**
   * Records a failed write and returns its exception. If compaction found corruption, the corrupt
   * file determines which tables are affected.
   *
   * @param tables all tables of the store
   */
  StorageException of(RocksDBException e, String doing, Set<TableId> tables) {
    boolean isDamage = RocksErrors.isCorruption(e);
    Set<TableId> affected =
        isDamage ? LiveFiles.tablesIn(rocks, RocksErrors.file(e), tables) : Set.of();
    StorageException error = RocksErrors.ofWrite(e, doing, affected);
    if (isDamage && damage == null) {
      damage = (CorruptionException) error;
    }
    last = error;
    return error;
  }
}
