package aitta.server.persistence.state;

import aitta.server.persistence.state.table.TableId;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;

/** Determines which tables have rows in RocksDB's live SST files. */
final class LiveFiles {
  private LiveFiles() {}

  /**
   * Returns the tables that may have rows in {@code file}: the tables of its first and last key,
   * and the {@code known} tables between them. Returns an empty set if the file is not a live SST
   * file, for example if it is a blob file.
   */
  static Set<TableId> tablesIn(RocksDB rocks, @Nullable String file, Collection<TableId> known) {
    Set<TableId> found = new TreeSet<>();
    for (LiveFileMetaData live : rocks.getLiveFilesMetaData()) {
      if (file != null && live.fileName().endsWith(file)) {
        // A table whose TableMark is corrupt is missing from `known`, so take the first and last
        // table from RocksDB's file metadata.
        TableId first = RowKeys.table(live.smallestKey());
        TableId last = RowKeys.table(live.largestKey());
        found.add(first);
        found.add(last);
        for (TableId table : known) {
          if (table.compareTo(first) > 0 && table.compareTo(last) < 0) {
            found.add(table);
          }
        }
      }
    }
    return found;
  }
}
