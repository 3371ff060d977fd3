package aitta.server.strong.table;

import aitta.core.model.Key;
import aitta.server.cluster.engine.LiveReplica;
import aitta.server.cluster.engine.SavedPlace;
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

  private final SavedPlace place;
  private final TableObjects objects;

  private StrongLiveReplica(SavedPlace place, TableObjects objects) {
    this.place = place;
    this.objects = objects;
  }

  /**
   * Opens a replica for a backup.
   *
   * @param saved the position up to which the replica has been backed up, or null if it never was
   * @return null if the replica has not changed since then, or if its table is currently incomplete
   */
  public static StrongLiveReplica open(
      RowStore store, TableId table, TableMark mark, SavedPlace saved) {
    int part = SavedPlace.part(table.range(), true);
    SavedPlace now = new SavedPlace(part, table.taken(), 0, TableObjects.next(mark), 0);
    return now.equals(saved) || !TableObjects.isWhole(store, table)
        ? null
        : new StrongLiveReplica(now, new TableObjects(store, table));
  }

  @Override
  public SavedPlace place() {
    return place;
  }

  @Override
  public List<DeadKey> forgotten() {
    return List.of();
  }

  @Override
  public List<byte[]> changedSince(SavedPlace saved) {
    List<Key> keys =
        saved.next() > place.next() ? null : objects.changedSince(saved.next(), MAX_NAMES);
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
