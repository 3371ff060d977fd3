package aitta.server.persistence.state;

import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Records the failures of a store, and the tables in which corruption was reported. This class is
 * thread-safe.
 */
final class StoreErrors {
  private final RocksDB rocks;
  private final Set<TableId> suspects = ConcurrentHashMap.newKeySet();
  private volatile @Nullable CorruptionException damage;
  private volatile @Nullable StorageException last;

  StoreErrors(RocksDB rocks) {
    this.rocks = rocks;
  }

  /** Returns the corruption for which the store must be reopened, if any. */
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
   * Records a failed write and returns its exception. If compaction could not read a file, that
   * file determines which tables are affected.
   *
   * @param tables all tables of the store
   */
  StorageException of(RocksDBException e, String doing, Set<TableId> tables) {
    StorageException error = RocksErrors.of(e, doing, Set.of());
    if (RocksErrors.isCorruption(e) || RocksErrors.isReadError(e)) {
      String file = RocksErrors.file(e);
      error =
          new CorruptionException(
              doing + ": " + e.getMessage(), file, tablesIn(file, tables), true, e);
      if (damage == null) {
        damage = (CorruptionException) error;
      }
    }
    last = error;
    return error;
  }

  /**
   * Returns the exception for a failed read. Corruption and I/O errors make the affected tables
   * suspects.
   */
  StorageException ofRead(RocksDBException e, String doing, TableId table) {
    if (RocksErrors.isCorruption(e) || RocksErrors.code(e) == Status.Code.IOError) {
      suspects.add(table);
      // A seek can fail in the file of the following table.
      suspects.addAll(tablesIn(RocksErrors.file(e), Set.of()));
    }
    return RocksErrors.of(e, doing + " " + table, Set.of(table));
  }

  /** Returns the tables that may have rows in a live SST file, or none for any other file. */
  private Set<TableId> tablesIn(@Nullable String file, Set<TableId> known) {
    for (LiveFileMetaData live : rocks.getLiveFilesMetaData()) {
      if (file != null && live.fileName().endsWith(file)) {
        TableId first = RowKeys.table(live.smallestKey());
        TableId last = RowKeys.table(live.largestKey());
        TreeSet<TableId> all = new TreeSet<>(known);
        all.addAll(List.of(first, last)); // A table whose mark is corrupt is not known.
        return all.subSet(first, true, last, true);
      }
    }
    return Set.of();
  }

  /** Returns the live set of the tables that have to be verified. */
  Set<TableId> suspects() {
    return suspects;
  }

  void requireReopening(TableId table) {
    String message = "a corrupt file of " + table + " cannot be removed while the store is in use";
    damage = new CorruptionException(message, null, Set.of(table), null);
  }
}
