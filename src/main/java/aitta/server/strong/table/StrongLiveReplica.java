package aitta.server.strong.table;

import aitta.core.raft.Position;
import aitta.core.strong.SavedObjects;
import aitta.server.cluster.engine.ChangedRows;
import aitta.server.cluster.engine.LiveReplica;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Gives continuous backups access to the strong-bucket objects of one range on a running node. */
public final class StrongLiveReplica implements LiveReplica {
  private final SavedPosition position;
  private final TableObjects objects;

  private StrongLiveReplica(SavedPosition savedPosition, TableObjects objects) {
    this.position = savedPosition;
    this.objects = objects;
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
    SavedPosition now =
        new SavedPosition(part, table.taken(), era, TableObjects.next(mark), 0, false);
    return now.equals(saved) || !TableObjects.isWhole(store, table)
        ? null
        : new StrongLiveReplica(now, new TableObjects(store, table));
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
        || !objects.hasChangesSince(saved.next())) {
      return null;
    }
    return ChangedRows.of(
        names -> objects.changedSince(saved.next(), key -> names.accept(StrongRowNames.of(key))),
        objects.count());
  }

  @Override
  public void visit(@Nullable Iterable<byte[]> names, Visitor visitor) throws IOException {
    SavedObjects.Visitor<IOException> byRow =
        (key, siblings) -> visitor.visit(StrongRowNames.of(key), siblings);
    if (names == null) {
      objects.visitAll(byRow);
      return;
    }
    for (byte[] name : names) {
      objects.visit(StrongRowNames.keyOf(name), byRow);
    }
  }

  @Override
  public void close() {
    objects.close();
  }
}
