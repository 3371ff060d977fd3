package aitta.server.eventual.replica.table;

import aitta.core.feed.FeedPosition;
import aitta.core.feed.KnownFeedPositions;
import aitta.server.cluster.engine.ChangedRows;
import aitta.server.cluster.engine.ReplicaView;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.persistence.state.table.RowScan;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads a replica's table directly, without its actor. Listings and backups use this class. */
public final class SavedReplicas {
  private SavedReplicas() {}

  /** Returns a view that is complete if the replica had caught up and has lost no keys since. */
  public static ReplicaView view(RowScan snapshot, int epoch) {
    return ReplicaView.of(
        snapshot,
        epoch,
        rows ->
            Completeness.ofRow(rows.get(RowNames.CAUGHT_UP_IN)) instanceof Completeness.CaughtUp
                && rows.get(RowNames.LOST_KEYS) == null);
  }

  /**
   * Returns the keys that round {@code number} of tombstone garbage collection removed, or an empty
   * list if the table has not kept that round.
   *
   * @param rows returns the value of a row of the table, or null
   */
  public static List<DeadKey> collection(UnaryOperator<byte[]> rows, long number) {
    TombstoneCollection round = TombstoneCollection.read(rows, number);
    return round.number() == number ? round.keys() : List.of();
  }

  /** Returns the change feed position after the last change in a replica's table. */
  public static FeedPosition placeOf(RowScan rows) {
    return places(rows).end(FeedPosition.firstNumberAfter(rows.mark().seqNr()));
  }

  /**
   * Returns the sorted row names of the keys that have changed since an earlier change feed
   * position of the same table.
   *
   * @param after a position returned by {@link #placeOf}
   * @param rows a scan of the whole table
   * @param keys the number of live keys in the table
   * @return null if backing up all keys is cheaper, or if the position is no longer valid for this
   *     table
   */
  public static @Nullable Iterable<byte[]> changedSince(
      FeedPosition after, RowScan rows, long keys) {
    long from = places(rows).survivingChangeNumber(after.start(), after.number(), Long.MAX_VALUE);
    return from < 0 ? null : ChangedRows.of(names -> listChanges(rows, from, names), keys);
  }

  private static void listChanges(RowScan rows, long from, Consumer<byte[]> names) {
    rows.seek(RowNames.CHANGES);
    while (rows.next() && RowNames.isChange(rows.row())) {
      if (RowNames.numberOf(rows.row()) < from) {
        // Skip this bucket's older changes. The seek may reach the next bucket's rows.
        rows.seek(RowNames.change(rows.row(), from));
      } else {
        names.accept(rows.value());
      }
    }
  }

  private static KnownFeedPositions places(RowScan rows) {
    return KnownFeedPositions.decode(rows.get(RowNames.PLACES));
  }
}
