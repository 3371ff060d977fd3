package aitta.server.strong.replica;

import aitta.core.raft.Position;
import aitta.core.strong.row.Rows.Row;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.Holes.Span;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.strong.table.SnapshotChunk;
import java.util.List;

/**
 * The rows that a replica had in the holes of a snapshot. They may be the last copies, but may also
 * have been overwritten or deleted, so only an accepted loss uses them. Each is stored apart from
 * the objects, as a {@link SnapshotChunk} of one row. The methods block on disk I/O.
 */
record OutdatedRows(LogRepair rows) {
  static final Span ROWS = new Span(new byte[] {0, 'O'}, new byte[] {0, 'O' + 1});

  /**
   * Durably records the holes of a chunk, and keeps the rows in them that its installation deletes.
   *
   * @param tableAt the last entry that was applied to those rows
   */
  void adoptHoles(Holes holes, List<RowChange> installation, Position tableAt) {
    if (holes.isEmpty()) {
      return;
    }
    holes.spans().forEach(span -> rows.store().addHole(rows.table(), span));
    for (RowChange change : installation) {
      if (change.isDelete() && holes.contains(change.row())) {
        Row row = new Row(change.row(), rows.store().get(rows.table(), change.row()));
        byte[] copy = new SnapshotChunk(tableAt, List.of(row), new byte[0]).encode();
        rows.write(List.of(RowChange.put(nameOf(row.name()), copy)));
      }
    }
    rows.store().flush();
  }

  /** Adds the first stored rows for a span of objects to a page, and returns where they end. */
  byte[] read(Span span, int maxBytes, List<Row> page) {
    byte[] from = nameOf(span.from());
    try (RowScan scan = rows.store().scanReadable(rows.table(), from, nameOf(span.to()))) {
      SnapshotChunk chunk = SnapshotChunk.read(scan, Position.START, from, maxBytes);
      page.addAll(chunk.rows());
      return chunk.next().length == 0 ? span.to() : moved(chunk.next(), ROWS, LogRepair.OBJECTS);
    }
  }

  /** Decodes the outdated rows among those of a page. */
  static List<SnapshotChunk> in(List<Row> page) {
    return page.stream()
        .filter(row -> row.startsWith(ROWS.from()))
        .map(row -> SnapshotChunk.decode(row.stored()))
        .toList();
  }

  private static byte[] nameOf(byte[] object) {
    return moved(object, LogRepair.OBJECTS, ROWS);
  }

  private static byte[] moved(byte[] row, Span from, Span to) {
    byte[] name = row.clone();
    name[1] = (byte) (row[1] - from.from()[1] + to.from()[1]);
    return name;
  }
}
