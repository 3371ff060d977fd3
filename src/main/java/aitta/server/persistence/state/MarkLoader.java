package aitta.server.persistence.state;

import aitta.server.persistence.state.table.TableId;
import java.util.Map;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Finds the tables of a store and loads the metadata of each, with one seek per table. */
final class MarkLoader {
  private MarkLoader() {}

  /**
   * Adds the tables to a map. Rows without a mark are leftovers of a dropped table.
   *
   * @throws RocksDBException at the first unreadable block
   */
  static void load(RocksDB rocks, Map<TableId, TableState> tables) throws RocksDBException {
    try (ReadOptions options = new ReadOptions().setFillCache(false);
        RocksIterator keys = rocks.newIterator(options)) {
      keys.seekToFirst();
      while (keys.isValid()) {
        TableId table = RowKeys.table(keys.key());
        if (RowKeys.isMark(keys.key())) {
          tables.put(table, TableState.decode(table, keys.value()));
        }
        keys.seek(RowKeys.end(table));
      }
      keys.status();
    }
  }
}
