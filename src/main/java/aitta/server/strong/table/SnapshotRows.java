package aitta.server.strong.table;

import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows;
import aitta.server.persistence.state.table.RowScan;
import org.jspecify.annotations.Nullable;

/** Reads the objects in a snapshot of a whole table. Not thread-safe. */
public record SnapshotRows(RowScan scan) implements Rows {
  @Override
  public byte @Nullable [] get(byte[] row) {
    return scan.seekFirst(row, Layout.next(row)) ? scan.value() : null;
  }

  @Override
  public @Nullable Row first(byte[] from, byte[] to) {
    return scan.seekFirst(from, to) ? new Row(scan.row(), scan.value()) : null;
  }

  @Override
  public @Nullable Row last(byte[] from, byte[] to) {
    return scan.seekLast(from, to) ? new Row(scan.row(), scan.value()) : null;
  }
}
