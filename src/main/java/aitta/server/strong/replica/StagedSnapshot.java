package aitta.server.strong.replica;

import aitta.core.raft.Position;
import aitta.server.persistence.state.table.Holes.Span;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.strong.table.SnapshotChunk;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The received chunks of a snapshot, one per row, which a table stores apart from its objects. They
 * bypass the journal, so only a flush makes them durable. The methods block on disk I/O.
 *
 * @param known the rows that can be deleted without a scan, which would read the whole snapshot
 */
record StagedSnapshot(LogRepair rows, Set<byte[]> known) {
  static final Span ROWS = new Span(new byte[] {0, 'I'}, new byte[] {0, 'I' + 1});

  StagedSnapshot(LogRepair rows) {
    this(rows, new TreeSet<>(Arrays::compareUnsigned));
  }

  /** Stores the encoded chunk that starts at row {@code from}, which is empty for the first. */
  void put(byte[] from, byte[] chunk) {
    known.add(row(from));
    rows.write(List.of(RowChange.put(row(from), chunk)));
  }

  @Nullable SnapshotChunk get(byte[] from) {
    known.add(row(from));
    byte[] chunk = rows.store().get(rows.table(), row(from));
    return chunk == null ? null : SnapshotChunk.decode(chunk);
  }

  /** Reads all chunks, and returns the position of the snapshot, or null if a chunk is missing. */
  @Nullable Position completeAt() {
    SnapshotChunk chunk = get(new byte[0]);
    while (chunk != null && chunk.next().length > 0) {
      SnapshotChunk next = get(chunk.next());
      chunk = next != null && next.at().equals(chunk.at()) ? next : null;
    }
    return chunk == null ? null : chunk.at();
  }

  void delete() {
    known.forEach(row -> rows.write(List.of(RowChange.delete(row))));
    known.clear();
    rows.delete(ROWS);
  }

  private static byte[] row(byte[] from) {
    byte[] row = Arrays.copyOf(from, Math.max(2, from.length));
    row[1] = ROWS.from()[1];
    return row;
  }
}
