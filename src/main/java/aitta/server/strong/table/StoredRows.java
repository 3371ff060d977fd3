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
  public Row ceiling(byte[] row) {
    scan().seek(row);
    return scan.next() ? new Row(scan.row(), scan.value()) : null;
  }

  @Override
  public Row lower(byte[] row) {
    scan().seek(row);
    return scan.previous() ? new Row(scan.row(), scan.value()) : null;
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
    if (scan != null) {
      scan.close();
      scan = null;
    }
  }
}
