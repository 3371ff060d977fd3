package aitta.server.persistence.state;

import aitta.server.persistence.state.table.TableId;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;

/** Finds the tables with rows in a file. */
final class LiveFiles {
  private LiveFiles() {}

  /** Tables with which a file begins. */
  static Set<TableId> firstTables(RocksDB rocks) {
    Set<TableId> found = new TreeSet<>();
    rocks.getLiveFilesMetaData().forEach(live -> found.add(RowKeys.table(live.smallestKey())));
    return found;
  }

  /**
   * Tables that may have rows in {@code file}: those of its first and last key, and those of {@code
   * known} between. Empty if it is not a table file in use; blob files are not.
   */
  static Set<TableId> tablesIn(RocksDB rocks, String file, Collection<TableId> known) {
    Set<TableId> found = new TreeSet<>();
    for (LiveFileMetaData live : rocks.getLiveFilesMetaData()) {
      if (file != null && live.fileName().endsWith(file)) {
        // A table with a damaged mark is not in `known`, but in the manifest.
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
