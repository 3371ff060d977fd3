package aitta.server.eventual.replica;

import aitta.core.feed.FeedPosition;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.engine.LiveReplica;
import aitta.server.cluster.engine.ReplicaView;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.eventual.replica.table.SavedReplicas;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a replica of eventual buckets for a backup, directly from the store of a running node. The
 * replica keeps serving requests meanwhile.
 */
public final class EventualLiveReplica implements LiveReplica {
  private final SavedPosition position;
  private final long keys;
  private final RowScan scan;

  private EventualLiveReplica(RowScan scan, SavedPosition place, long keys) {
    this.position = place;
    this.keys = keys;
    this.scan = scan;
  }

  /**
   * Opens a replica's table for a backup.
   *
   * @param saved the change feed position up to which the range is already backed up, or null if it
   *     has no backup
   * @return null if the replica has not changed since {@code saved}
   */
  public static @Nullable EventualLiveReplica open(
      TableId table, ReplicaView view, @Nullable SavedPosition saved) {
    FeedPosition end = SavedReplicas.placeOf(view.rows());
    RangeReplica.State state = RangeReplicaSerializer.decodeState(view.rows().mark().note());
    SavedPosition now =
        new SavedPosition(
            SavedPosition.part(table.range(), false),
            table.taken(),
            end.start(),
            end.number(),
            state.collections(),
            !view.isComplete());
    return now.equals(saved)
        ? null
        : new EventualLiveReplica(view.rows(), now, state.statistics().keys());
  }

  @Override
  public SavedPosition position() {
    return position;
  }

  @Override
  public List<DeadKey> collectedKeys(long round) {
    return SavedReplicas.collection(scan::get, round);
  }

  @Override
  public @Nullable Iterable<byte[]> changedSince(SavedPosition saved) {
    FeedPosition after = new FeedPosition(saved.start(), saved.next());
    // The change index of a damaged table may be incomplete.
    return scan.get(RowNames.LOST_KEYS) != null
        ? null
        : SavedReplicas.changedSince(after, scan, keys);
  }

  @Override
  public void visit(@Nullable Iterable<byte[]> names, Visitor visitor) throws IOException {
    if (names == null) {
      scan.seek(RowNames.FIRST_KEY);
      while (scan.next()) {
        visitor.visit(scan.row(), SiblingsFormat.decode(scan.value()));
      }
      return;
    }
    for (byte[] name : names) {
      byte[] row = scan.get(name);
      if (row != null) {
        visitor.visit(name, SiblingsFormat.decode(row));
      }
    }
  }

  @Override
  public void close() {
    scan.close();
  }
}
