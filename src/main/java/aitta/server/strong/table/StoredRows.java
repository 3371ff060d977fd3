package aitta.server.strong.table;

import aitta.core.strong.row.Rows;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableRows;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a Raft replica's table. This class caches rows and keeps one scan open, so call
 * {@link #close} after each write to the table and whenever the replica becomes idle. Not
 * thread-safe.
 */
public final class StoredRows implements Rows, AutoCloseable {
  private static final byte[] FIRST = {0};

  private final TableId table;
  private final TableRows store;
  private @Nullable RowScan scan; // opened lazily
  private @Nullable Row found; // cached result of the last range lookup, or null
  private @Nullable Row last; // cached result of the last get, or null

  public StoredRows(TableId table, TableRows store) {
    this.table = table;
    this.store = store;
  }

  /** Returns an independent reader of the same table, which another thread may use. */
  StoredRows copy() {
    return new StoredRows(table, store);
  }

  /**
   * Reads a row, and caches the most recently read row. Most commands read their object twice: once
   * to evaluate the command and once to replace the object.
   */
  @Override
  public byte @Nullable [] get(byte[] row) {
    if (last == null || !Arrays.equals(last.name(), row)) {
      last = new Row(row, store.get(table, row));
    }
    return last.value();
  }

  @Override
  public @Nullable Row first(byte[] from, byte[] to) {
    return scan().seekFirst(from, to) ? current() : null;
  }

  @Override
  public @Nullable Row last(byte[] from, byte[] to) {
    return scan().seekLast(from, to) ? current() : null;
  }

  /**
   * Returns the row at the scan's current position. The row is cached, because an {@code Overlay}
   * of uncommitted changes repeats the same lookup for each row that it holds.
   */
  private Row current() {
    byte[] name = Objects.requireNonNull(scan).row();
    if (found == null || !Arrays.equals(found.name(), name)) {
      found = new Row(name, scan.value());
    }
    return found;
  }

  private RowScan scan() {
    if (scan == null) {
      scan = store.scan(table, FIRST, null);
    }
    return scan;
  }

  @Override
  public void close() {
    last = null;
    found = null;
    if (scan != null) {
      scan.close();
      scan = null;
    }
  }
}
