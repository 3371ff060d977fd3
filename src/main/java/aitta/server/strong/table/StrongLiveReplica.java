package aitta.server.strong.table;

import aitta.core.feed.FeedPosition;
import aitta.core.raft.Position;
import aitta.core.strong.BucketSize;
import aitta.core.strong.ChangeIndex;
import aitta.core.strong.SavedObjects;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import aitta.server.cluster.engine.ChangedRows;
import aitta.server.cluster.engine.LiveReplica;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives continuous backups access to the strong-bucket objects of one range on a running node. It
 * is a point-in-time view that does not involve the replica's actor. Not thread-safe.
 */
public final class StrongLiveReplica implements LiveReplica, Rows {
  private final SavedPosition position;
  private final RowScan scan;

  private StrongLiveReplica(SavedPosition savedPosition, RowScan scan) {
    this.position = savedPosition;
    this.scan = scan;
  }

  /**
   * Opens a replica for a backup.
   *
   * @param saved how far the replica has been backed up, or null if it has never been backed up
   * @return null if the replica has not changed since its last backup, or if its table is currently
   *     incomplete
   */
  public static @Nullable StrongLiveReplica open(
      RowStore store, TableId table, TableMark mark, @Nullable SavedPosition saved) {
    int part = SavedPosition.part(table.range(), true);
    long era = new RaftTable(table, store).positionOf(RaftTable.appliedAt(mark)).era();
    long next = FeedPosition.firstNumberAfter(RaftTable.appliedAt(mark));
    SavedPosition now = new SavedPosition(part, table.taken(), era, next, 0, false);
    if (now.equals(saved)) {
      return null;
    }
    RaftTables tables = new RaftTables(store, range -> table);
    RowScan scan = tables.scanIfWhole(table.range(), new byte[0], null);
    if (scan == null) {
      return null;
    }
    boolean isIndexed = false;
    try {
      isIndexed = scan.get(Layout.REBUILD) == null;
      return isIndexed ? new StrongLiveReplica(now, scan) : null;
    } finally {
      if (!isIndexed) {
        scan.close();
      }
    }
  }

  @Override
  public SavedPosition position() {
    return position;
  }

  @Override
  public List<DeadKey> collectedKeys(long round) {
    return List.of();
  }

  @Override
  public @Nullable Iterable<byte[]> changedSince(SavedPosition saved) {
    if (!Position.continues(position.start(), saved.start())
        || saved.next() > position.next()
        || !ChangeIndex.isCompleteSince(this, saved.next())) {
      return null;
    }
    long count = 0;
    for (Row size : Scan.of(this, Layout.SIZES)) {
      count += BucketSize.decode(size.value()).keys();
    }
    return ChangedRows.of(
        names -> ChangeIndex.since(this, saved.next(), key -> names.accept(StrongRowNames.of(key))),
        count);
  }

  @Override
  public void visit(@Nullable Iterable<byte[]> names, Visitor visitor) throws IOException {
    SavedObjects.Visitor<IOException> byRow =
        (key, siblings) -> visitor.visit(StrongRowNames.of(key), siblings);
    if (names == null) {
      SavedObjects.visitAllForJoin(this, byRow);
      return;
    }
    for (byte[] name : names) {
      SavedObjects.visitForJoin(this, StrongRowNames.keyOf(name), byRow);
    }
  }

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

  @Override
  public void close() {
    scan.close();
  }
}
