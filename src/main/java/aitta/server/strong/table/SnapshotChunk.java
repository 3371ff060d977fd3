package aitta.server.strong.table;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.raft.Position;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * One chunk of a Raft snapshot: consecutive object rows of the leader's table.
 *
 * @param at the last entry that the snapshot includes
 * @param next the row at which the next chunk starts; empty in the last chunk
 * @param holes where the chunk may lack rows. There are none before feature level 4
 */
public record SnapshotChunk(Position at, List<Row> rows, byte[] next, Holes holes) {
  public static final byte[] FIRST = {0, 'S'};
  public static final byte[] END = {0, 'S' + 1};

  /** The size of a chunk for a follower that asks for no particular size. */
  public static final int DEFAULT_BYTES = 512 << 10;

  /** The heap that a row takes in addition to its name and value. */
  private static final int ROW_OVERHEAD_BYTES = 64;

  /** The most that the lengths of two arrays take in the encoded form. */
  private static final int LENGTHS_BYTES = 10;

  /** Limit on the total size of the row names that one event deletes. */
  static final int MAX_DELETED_BYTES = 4 << 20;

  /**
   * The row changes that make a local table match a chunk.
   *
   * @param areAll false if the size limit was reached and more rows remain to be deleted, for
   *     example after a bulk delete on the leader
   */
  public record Differences(List<RowChange> changes, boolean areAll) {}

  public SnapshotChunk(Position at, List<Row> rows, byte[] next) {
    this(at, rows, next, Holes.NONE);
  }

  /** Adds the holes of the table to a chunk that starts at row {@code from}. */
  public SnapshotChunk withHoles(Holes ofTable, byte[] from) {
    return new SnapshotChunk(
        at, rows, next, ofTable.within(from.length == 0 ? FIRST : from, end()));
  }

  /** Opens a point-in-time scan of all object rows in a table. */
  public static RowScan scan(RowStore store, TableId table) {
    return store.scan(table, FIRST, END);
  }

  /**
   * Reads one chunk, which exceeds {@code maxBytes} only if it has a single row.
   *
   * @param from the row at which to start; empty for the first chunk
   */
  public static SnapshotChunk read(RowScan scan, Position at, byte[] from, int maxBytes) {
    List<Row> rows = new ArrayList<>();
    long bytes = 0;
    scan.seek(from.length == 0 ? FIRST : from);
    while (scan.next()) {
      if (bytes >= maxBytes) {
        return new SnapshotChunk(at, rows, scan.row());
      }
      Row row = new Row(scan.row(), scan.value());
      bytes += row.name().length + row.stored().length;
      if (bytes > maxBytes && !rows.isEmpty()) {
        return new SnapshotChunk(at, rows, row.name());
      }
      rows.add(row);
    }
    return new SnapshotChunk(at, rows, new byte[0]);
  }

  /**
   * Returns the row changes that make a local table match this chunk.
   *
   * @param from the row at which the chunk starts; empty for the first chunk
   */
  public Differences differencesTo(RowStore store, TableId table, byte[] from) {
    List<RowChange> changes = new ArrayList<>();
    int i = 0;
    long deleted = 0;
    try (RowScan own = store.scanReadable(table, from.length == 0 ? FIRST : from, end())) {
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
        } else if (order > 0
            || !Arrays.equals(own.value(), Objects.requireNonNull(theirs).value())) {
          changes.add(RowChange.put(Objects.requireNonNull(theirs).name(), theirs.stored()));
        }
        i += order >= 0 ? 1 : 0;
        has = order <= 0 ? own.next() : has;
      }
    }
    return new Differences(changes, true);
  }

  /** Returns the exclusive upper bound of the rows that this chunk covers. */
  public byte[] end() {
    return next.length == 0 ? END : next;
  }

  /** Returns whether the chunk has an object. Even an empty range has rows of metadata. */
  public boolean hasObjects() {
    Holes.Span objects = new Holes.Span(Layout.OBJECTS, Layout.prefixEnd(Layout.OBJECTS));
    return rows.stream().map(Row::name).anyMatch(Holes.NONE.with(objects)::contains);
  }

  /** Returns the estimated heap that the rows take. */
  public long heapBytes() {
    return bytesWith(ROW_OVERHEAD_BYTES);
  }

  private long bytesWith(int overheadPerRow) {
    long bytes = 0;
    for (Row row : rows) {
      bytes += overheadPerRow + row.name().length + row.stored().length;
    }
    return bytes;
  }

  public byte[] encode() {
    int capacity = Math.toIntExact(64 + next.length + bytesWith(LENGTHS_BYTES));
    Output out = new Output(capacity).putBytes(RaftFormat.encode(at)).putBytes(next);
    out.putVarint(rows.size());
    rows.forEach(row -> out.putBytes(row.name()).putBytes(row.stored()));
    if (!holes.isEmpty()) {
      out.putVarint(holes.spans().size());
      holes.spans().forEach(span -> out.putBytes(span.from()).putBytes(span.to()));
    }
    return out.toBytes();
  }

  public static SnapshotChunk decode(byte[] bytes) {
    Input in = new Input(bytes);
    Position at = RaftFormat.readPosition(new Input(in.getBytes()));
    byte[] next = in.getBytes();
    List<Row> rows = in.getList(2, () -> new Row(in.getBytes(), in.getBytes()));
    List<Holes.Span> holes =
        in.remaining() == 0
            ? List.of()
            : in.getList(2, () -> new Holes.Span(in.getBytes(), in.getBytes()));
    return new SnapshotChunk(at, rows, next, new Holes(holes));
  }
}
