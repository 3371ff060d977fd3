package aitta.server.persistence.state;

import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.util.Optional;
import java.util.Set;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** What writes and flushes of a store have failed of. Safe for use by many threads. */
final class WriteErrors {
  private final RocksDB rocks;
  private volatile CorruptionException damage;
  private volatile StorageException last;

  WriteErrors(RocksDB rocks) {
    this.rocks = rocks;
  }

  /** See {@link StateStore#damage}. */
  Optional<CorruptionException> damage() {
    return Optional.ofNullable(damage);
  }

  /** See {@link StateStore#failure}. */
  Optional<StorageException> last() {
    return Optional.ofNullable(last);
  }

  void succeeded() {
    if (last != null) {
      last = null;
    }
  }

  /**
   * Exception for a failed write. For damage found by compaction, the file tells which tables it
   * affects.
   *
   * @param tables all of the store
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
