package aitta.server.strong.table;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.raft.Position;
import aitta.core.strong.row.Rows.Row;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A part of the rows of objects in an owner's table, for one that lacks entries which nobody has
 * any more.
 *
 * @param at entry as of which they are
 * @param next row with which the next part begins; empty behind the last part
 */
public record SnapshotChunk(Position at, List<Row> rows, byte[] next) {
  private static final byte[] FIRST = {0, 'S'};
  private static final byte[] END = {0, 'S' + 1};
  private static final int MAX_BYTES = 512 << 10;

  /** Most bytes of names that are deleted with one event. */
  static final int MAX_DELETED_BYTES = 4 << 20;

  /**
   * Changes of a table.
   *
   * @param areAll false if it has more rows that the part lacks, as after a large delete
   */
  public record Differences(List<RowChange> changes, boolean areAll) {}

  /** Opens a scan of all of them, as they are now. */
  public static RowScan scan(RowStore store, TableId table) {
    return store.scan(table, FIRST, END);
  }

  /**
   * Reads a part.
   *
   * @param from empty for the first one
   */
  public static SnapshotChunk read(RowScan scan, Position at, byte[] from) {
    List<Row> rows = new ArrayList<>();
    long bytes = 0;
    if (from.length > 0) {
      scan.seek(from);
    }
    while (scan.next()) {
      if (bytes >= MAX_BYTES) {
        return new SnapshotChunk(at, rows, scan.row());
      }
      Row row = new Row(scan.row(), scan.value());
      bytes += row.name().length + row.value().length;
      rows.add(row);
    }
    return new SnapshotChunk(at, rows, new byte[0]);
  }

  /**
   * Returns what makes a table equal to this part.
   *
   * @param from row with which the part begins; empty for the first one
   */
  public Differences differencesTo(RowStore store, TableId table, byte[] from) {
    List<RowChange> changes = new ArrayList<>();
    int i = 0;
    long deleted = 0;
    try (RowScan own =
        store.scan(table, from.length == 0 ? FIRST : from, next.length == 0 ? END : next)) {
      boolean has = own.next();
      while (has || i < rows.size()) {
        Row theirs = i < rows.size() ? rows.get(i) : null;
        int order =
            !has ? 1 : theirs == null ? -1 : Arrays.compareUnsigned(own.row(), theirs.name());
        if (order < 0) {
          byte[] name = own.row();
          changes.add(RowChange.delete(name));
          deleted += name.length;
          if (deleted >= MAX_DELETED_BYTES) {
            return new Differences(changes, false);
          }
        } else if (order > 0 || !Arrays.equals(own.value(), theirs.value())) {
          changes.add(RowChange.put(theirs.name(), theirs.value()));
        }
        i += order >= 0 ? 1 : 0;
        has = order <= 0 ? own.next() : has;
      }
    }
    return new Differences(changes, true);
  }

  public byte[] encode() {
    Output out = new Output(MAX_BYTES).putBytes(RaftFormat.encode(at)).putBytes(next);
    out.putVarint(rows.size());
    rows.forEach(row -> out.putBytes(row.name()).putBytes(row.value()));
    return out.toBytes();
  }

  public static SnapshotChunk decode(byte[] bytes) {
    Input in = new Input(bytes);
    Position at = RaftFormat.readPosition(new Input(in.getBytes()));
    byte[] next = in.getBytes();
    int count = in.getCount(2);
    List<Row> rows = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      rows.add(new Row(in.getBytes(), in.getBytes()));
    }
    return new SnapshotChunk(at, rows, next);
  }
}
