package aitta.server.strong.table;

import aitta.core.model.Key;
import aitta.server.cluster.engine.LiveReplica;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/** Gives continuous backups access to the strong-bucket objects of one range on a running node. */
public final class StrongLiveReplica implements LiveReplica {
  private static final int MAX_NAMES = 50_000;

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
  public static StrongLiveReplica open(
      RowStore store, TableId table, TableMark mark, SavedPosition saved) {
    int part = SavedPosition.part(table.range(), true);
    SavedPosition now = new SavedPosition(part, table.taken(), 0, TableObjects.next(mark), 0);
    return now.equals(saved) || !TableObjects.isWhole(store, table)
        ? null
        : new StrongLiveReplica(now, new TableObjects(store, table));
  }

  @Override
  public SavedPosition position() {
    return position;
  }

  @Override
  public List<DeadKey> collectedKeys() {
    return List.of();
  }

  @Override
  public List<byte[]> changedSince(SavedPosition saved) {
    List<Key> keys =
        saved.next() > position.next() ? null : objects.changedSince(saved.next(), MAX_NAMES);
    return keys == null
        ? null
        : keys.stream().map(StrongRowNames::of).sorted(Arrays::compareUnsigned).toList();
  }

  @Override
  public void visit(List<byte[]> names, Visitor visitor) throws IOException {
    objects.<IOException>visit(
        names == null ? null : names.stream().map(StrongRowNames::keyOf).toList(),
        (key, siblings) -> visitor.visit(StrongRowNames.of(key), siblings));
  }

  @Override
  public void close() {
    objects.close();
  }
}
