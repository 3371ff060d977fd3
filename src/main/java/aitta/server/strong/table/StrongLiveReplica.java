package aitta.server.strong.table;

import aitta.core.feed.FeedPosition;
import aitta.core.raft.HardState;
import aitta.core.raft.Position;
import aitta.core.strong.BucketSize;
import aitta.core.strong.ChangeIndex;
import aitta.core.strong.SavedObjects;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import aitta.server.cluster.engine.ChangedRows;
import aitta.server.cluster.engine.LiveReplica;
import aitta.server.cluster.engine.ReplicaView;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives continuous backups access to the strong-bucket objects of one range on a running node. It
 * is a point-in-time view that does not involve the replica's actor. Not thread-safe.
 */
public final class StrongLiveReplica implements LiveReplica {
  private final SavedPosition position;
  private final SnapshotRows rows;
  private final boolean isReadable;

  private StrongLiveReplica(SavedPosition position, RowScan scan, boolean isReadable) {
    this.position = position;
    this.rows = new SnapshotRows(scan);
    this.isReadable = isReadable;
  }

  /**
   * Opens a replica for a backup. Its position is {@linkplain SavedPosition#isPartial partial}
   * unless it is an owner's and its objects can be saved.
   *
   * @param saved how far the replica has been backed up, or null if it has never been backed up
   * @return null if the backup has nothing to record
   */
  public static @Nullable StrongLiveReplica open(
      TableId table, ReplicaView view, @Nullable SavedPosition saved) {
    RowScan scan = view.rows();
    long applied = RaftTable.appliedAt(scan.mark());
    HardState state = RaftTable.hardState(scan);
    // A handoff also creates replicas of ranges that have no objects.
    boolean isEmptyCopy =
        view.epoch() == ReplicaView.NO_EPOCH
            && !state.isLost()
            && !scan.seekFirst(Layout.SIZES, Layout.prefixEnd(Layout.SIZES));
    if (saved == null
        && (isEmptyCopy || (applied == 0 && state.table() == HardState.Table.WHOLE))) {
      return null; // Nothing shows that the range has ever been used.
    }
    int part = SavedPosition.part(table.range(), true);
    boolean isReadable = view.isComplete() && scan.get(Layout.REBUILD) == null;
    SavedPosition now =
        isReadable
            ? new SavedPosition(
                part,
                table.taken(),
                RaftTable.applied(scan).era(),
                FeedPosition.firstNumberAfter(applied),
                0,
                !view.isAuthoritative())
            : SavedPosition.partial(part, saved);
    return now.equals(saved) ? null : new StrongLiveReplica(now, scan, isReadable);
  }

  @Override
  public boolean isReadable() {
    return isReadable;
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
        || !ChangeIndex.isCompleteSince(rows, saved.next())) {
      return null;
    }
    long count = 0;
    for (Row size : Scan.of(rows, Layout.SIZES)) {
      count += BucketSize.decode(size.value()).keys();
    }
    return ChangedRows.of(
        names -> ChangeIndex.since(rows, saved.next(), key -> names.accept(StrongRowNames.of(key))),
        count);
  }

  @Override
  public void visit(@Nullable Iterable<byte[]> names, Visitor visitor) throws IOException {
    SavedObjects.Visitor<IOException> byRow =
        (key, siblings) -> visitor.visit(StrongRowNames.of(key), siblings);
    if (names == null) {
      SavedObjects.visitAllForJoin(rows, byRow);
      return;
    }
    for (byte[] name : names) {
      SavedObjects.visitForJoin(rows, StrongRowNames.keyOf(name), byRow);
    }
  }

  @Override
  public void close() {
    rows.scan().close();
  }
}
