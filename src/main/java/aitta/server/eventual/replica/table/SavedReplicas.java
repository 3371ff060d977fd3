package aitta.server.eventual.replica.table;

import aitta.core.feed.KnownPlaces;
import aitta.core.feed.Place;
import aitta.core.merkle.MerkleTree;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.persistence.state.SavedState;
import aitta.server.persistence.state.TableScan;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.persistence.state.table.TableRows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reads the tables of replicas without running them, as for backups. */
public final class SavedReplicas {
  private SavedReplicas() {}

  /** Returns the name of the row for {@link #collection}. */
  public static byte[] collectionRow() {
    return RowNames.COLLECTION.clone();
  }

  /**
   * Returns the keys that a tombstone collection deleted.
   *
   * @param row of the last one
   * @return empty unless that has this number
   */
  public static List<DeadKey> collection(byte[] row, long number) {
    TombstoneCollection last = TombstoneCollection.decode(row);
    return last.number() == number ? last.keys() : List.of();
  }

  /**
   * Returns the place behind all that a replica has.
   *
   * @param mark of its table
   */
  public static Place placeOf(TableRows state, TableId table, TableMark mark) {
    return places(state, table).end(Place.behind(mark.seqNr()));
  }

  /**
   * Lists the rows of keys that have changed since a place of the same table, in their order.
   *
   * @param after from {@link #placeOf}
   * @param rows scan of the whole table
   * @param max longest list
   * @return null if it would be longer, or the place says nothing here any more
   */
  public static List<byte[]> changedSince(
      Place after, TableRows state, TableId table, RowScan rows, int max) {
    long from = places(state, table).toldUntil(after.start(), after.number(), Long.MAX_VALUE);
    if (from < 0) {
      return null;
    }
    List<byte[]> changed = new ArrayList<>();
    rows.seek(RowNames.CHANGES);
    while (rows.next() && RowNames.isChange(rows.row())) {
      if (RowNames.numberOf(rows.row()) < from) {
        rows.seek(RowNames.change(rows.row(), from)); // or the next bucket
      } else if (changed.size() == max) {
        return null;
      } else {
        changed.add(rows.value());
      }
    }
    changed.sort(Arrays::compareUnsigned);
    return changed;
  }

  private static KnownPlaces places(TableRows state, TableId table) {
    return KnownPlaces.decode(state.get(table, RowNames.PLACES));
  }

  /**
   * Returns the leaf hashes of a replica's Merkle tree.
   *
   * @param ranges Q
   */
  public static long[] leaves(SavedState state, TableId table, int ranges) {
    long[] leaves = new long[MerkleTree.leavesFor(ranges)];
    try (TableScan scan = state.scan(table, RowNames.leaves(), RowNames.endOf(RowNames.leaves()))) {
      while (scan.next()) {
        leaves[RowNames.leafOf(scan.row())] = RowNames.hash(scan.value());
      }
    }
    return leaves;
  }
}
