package aitta.server.strong.table;

import aitta.core.strong.row.Rows;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableRows;
import java.util.Arrays;

/**
 * Rows of a table as the log's last event left them. Keeps one scan open: {@link #close} it after
 * each event, and when the log has nothing to do. For the log's thread.
 */
public final class StoredRows implements Rows, AutoCloseable {
  private static final byte[] FIRST = {0};

  private final TableId table;
  private final TableRows store;
  private RowScan scan; // null for none
  private Row found; // by the last search; null for none
  private Row last; // as it was read; null for none

  public StoredRows(TableId table, TableRows store) {
    this.table = table;
    this.store = store;
  }

  /** Makes another reader of the table, for any one thread. */
  StoredRows copy() {
    return new StoredRows(table, store);
  }

  /** Most commands ask twice for their object: to judge it, and to replace it. */
  @Override
  public byte[] get(byte[] row) {
    if (last == null || !Arrays.equals(last.name(), row)) {
      last = new Row(row, store.get(table, row));
    }
    return last.value();
  }

  @Override
  public Row first(byte[] from, byte[] to) {
    return scan().seekFirst(from, to) ? current() : null;
  }

  @Override
  public Row last(byte[] from, byte[] to) {
    return scan().seekLast(from, to) ? current() : null;
  }

  /** Copies a value only once, although an overlay asks for it with each of its own rows. */
  private Row current() {
    byte[] name = scan.row();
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
