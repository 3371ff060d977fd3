package aitta.server.persistence.state;

import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Writes a table's rows and its {@link TableMark} (the sequence number of the last applied event)
 * in one atomic batch, without RocksDB's write-ahead log. The caller must keep the database open
 * and hold the table's lock.
 *
 * @param heldWeight the total size of the rows that all tables buffer in memory; see {@link
 *     BufferedRows}
 * @param maxHeldWeight the total size up to which tables get enlarged buffers
 */
record BatchWriter(
    RocksDB rocks,
    TableHeads heads,
    WriteOptions withoutLog,
    StoreErrors errors,
    AtomicLong heldWeight,
    long maxHeldWeight) {
  private static final int BATCH_OVERHEAD_BYTES = 256;
  private static final int ROW_OVERHEAD_BYTES = 32;

  /** A row whose value fits into this many bytes is passed in direct buffers. */
  static final int DIRECT_BYTES = 4 << 10;

  /** JNI reads direct buffers in place, whereas it copies each array to newly allocated memory. */
  private record DirectRow(ByteBuffer key, ByteBuffer value) {
    static final ThreadLocal<DirectRow> OF_THREAD =
        ThreadLocal.withInitial(() ->
            new DirectRow(
                ByteBuffer.allocateDirect(RowKeys.PREFIX_BYTES + RowChange.MAX_ROW_BYTES),
                ByteBuffer.allocateDirect(DIRECT_BYTES)));
  }

  /**
   * Applies an event's row changes atomically. They are buffered in memory, or written to RocksDB
   * if they exceed the buffer's limit.
   */
  void apply(TableId table, TableState state, List<RowChange> changes, TableMark mark, int tables)
      throws RocksDBException {
    BufferedRows all = state.buffered().with(changes);
    if (mayHold(table, state, all, tables)) {
      hold(state, mark, all);
      return;
    }
    // Write the previously buffered rows first, in a separate batch. If they were written
    // together with this event's rows, a concurrent read could get some new rows from RocksDB and
    // stale values for other rows from the buffer.
    writeBuffered(table, state);
    BufferedRows own = BufferedRows.NONE.with(changes);
    if (mayHold(table, state, own, tables)) {
      hold(state, mark, own);
    } else {
      write(table, state, changes, mark, state.holes());
    }
  }

  /** Two calls can disagree, because other tables change the total concurrently. */
  private boolean mayHold(TableId table, TableState state, BufferedRows rows, int tables) {
    return !rows.exceedsLimit(tables, maxHeldWeight)
        || table.kind() == TableId.RAFT_LOG
            && rows.fitsRaftLogLimit(heldWeight.get() - state.buffered().weight(), maxHeldWeight);
  }

  private void hold(TableState state, TableMark mark, BufferedRows rows) {
    heldWeight.addAndGet(rows.weight() - state.buffered().weight());
    state.applied(mark, rows);
  }

  /** Writes the table's buffered rows to RocksDB, if there are any. */
  void writeBuffered(TableId table, TableState state) throws RocksDBException {
    if (state.buffered() != BufferedRows.NONE) {
      write(table, state, state.buffered().sorted(), state.mark().orElseThrow(), state.holes());
    }
  }

  /** Writes rows and replaces the table's holes, outside of any event. */
  void amend(TableId table, TableState state, List<RowChange> changes, Holes holes)
      throws RocksDBException {
    writeBuffered(table, state);
    write(table, state, changes, state.mark().orElseThrow(), holes);
    state.setHoles(holes);
  }

  /** Writes a batch and clears the buffer, which must be empty unless the batch contains it. */
  private void write(
      TableId table, TableState state, List<RowChange> changes, TableMark mark, Holes holes)
      throws RocksDBException {
    byte[] metadata = TableState.encode(mark, holes);
    try (WriteBatch batch = new WriteBatch(bytes(changes, metadata))) {
      add(table, changes, batch);
      heads.write(table, metadata, changes, batch);
      rocks.write(withoutLog, batch);
      state.tombstones().written(changes);
      hold(state, mark, BufferedRows.NONE);
      errors.succeeded();
    }
  }

  private static void add(TableId table, List<RowChange> changes, WriteBatch batch)
      throws RocksDBException {
    DirectRow direct = DirectRow.OF_THREAD.get();
    for (RowChange change : changes) {
      byte[] value = change.value();
      if (value == null) {
        batch.delete(RowKeys.ofRow(table, change.row(), direct.key()));
      } else if (value.length <= DIRECT_BYTES) {
        batch.put(
            RowKeys.ofRow(table, change.row(), direct.key()),
            direct.value().clear().put(value).flip());
      } else {
        batch.put(RowKeys.of(table, RowKeys.ROW, change.row()), value);
      }
    }
  }

  /** Deletes all rows of the table and its {@link TableMark}. */
  void drop(TableId table, TableState state) throws RocksDBException {
    try (WriteBatch batch = new WriteBatch()) {
      for (ColumnFamilyHandle family : heads.families()) {
        batch.deleteRange(family, RowKeys.start(table), RowKeys.end(table));
      }
      rocks.write(withoutLog, batch);
    }
    heldWeight.addAndGet(-state.buffered().weight());
    state.drop();
  }

  private static int bytes(List<RowChange> changes, byte[] metadata) {
    long bytes = BATCH_OVERHEAD_BYTES + 2L * metadata.length;
    for (RowChange change : changes) {
      bytes += ROW_OVERHEAD_BYTES + change.row().length;
      bytes += change.value() == null ? 0 : change.value().length;
    }
    return (int) Math.min(bytes, Integer.MAX_VALUE);
  }
}
