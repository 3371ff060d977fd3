package aitta.server.persistence.state;

import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the tables of a store and loads the {@link TableMark} of each, with one seek per table. */
final class MarkLoader {
  private static final Logger LOG = LoggerFactory.getLogger(MarkLoader.class);
  private static final int MAX_RANGES = 65_536;

  private MarkLoader() {}

  /**
   * Loads the {@link TableMark} of every table. A table whose metadata cannot be read is omitted; a
   * later call to {@link StateStore#mark} for that table throws an exception.
   */
  static NavigableMap<TableId, TableMark> load(RocksDB rocks) {
    return load(
        rocks,
        (from, e) ->
            LOG.warn("Skipping unreadable tables, starting at {}: {}", from, e.getMessage()));
  }

  /** Like {@link #load(RocksDB)}, but passes each failure to a handler, which may throw. */
  static NavigableMap<TableId, TableMark> load(
      RocksDB rocks, BiConsumer<TableId, RocksDBException> onFailure) {
    NavigableMap<TableId, TableMark> marks = new TreeMap<>();
    try (ReadOptions options = new ReadOptions().setFillCache(false);
        RocksIterator keys = rocks.newIterator(options)) {
      TableId from = new TableId(TableId.RANGE, 0, 0);
      keys.seek(RowKeys.start(from));
      while (from != null) {
        try {
          from = next(keys, marks);
        } catch (RocksDBException e) {
          onFailure.accept(from, e);
          from = skipCorruption(keys, from);
        }
      }
    }
    return marks;
  }

  /**
   * Reads the {@link TableMark} at the iterator's position and seeks to the next table. Returns the
   * table that was read, or null if there are no more tables.
   */
  private static TableId next(RocksIterator keys, NavigableMap<TableId, TableMark> marks)
      throws RocksDBException {
    if (!keys.isValid()) {
      keys.status();
      return null;
    }
    byte[] key = keys.key();
    TableId table = RowKeys.table(key);
    if (RowKeys.isMark(key)) {
      marks.put(table, parse(table, keys.value()));
    } else {
      LOG.warn("Ignoring leftover rows of the dropped table {}", table);
    }
    keys.seek(RowKeys.end(table));
    return table;
  }

  static TableMark parse(TableId table, byte[] stored) {
    try {
      return TableMark.decode(stored);
    } catch (IllegalArgumentException e) {
      throw new CorruptionException(
          "cannot decode the metadata of table " + table + ": " + e.getMessage(),
          null,
          Set.of(table),
          e);
    }
  }

  /**
   * Moves the iterator to the first readable table after a corrupt region, by seeking to the tables
   * of each following ring range in turn. Returns null if no readable table follows.
   */
  private static TableId skipCorruption(RocksIterator keys, TableId from) {
    TableId next = from;
    while (true) {
      next = after(next);
      if (next == null) {
        return null;
      }
      keys.seek(RowKeys.start(next));
      if (keys.isValid()) {
        return next;
      }
    }
  }

  private static TableId after(TableId table) {
    if (table.range() + 1 < MAX_RANGES) {
      return new TableId(table.kind(), table.range() + 1, 0);
    }
    return table.kind() < TableId.RAFT_LOG ? new TableId((byte) (table.kind() + 1), 0, 0) : null;
  }
}
