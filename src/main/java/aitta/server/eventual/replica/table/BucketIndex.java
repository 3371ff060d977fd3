package aitta.server.eventual.replica.table;

import aitta.core.version.Siblings;
import aitta.server.eventual.replica.ReplicaState;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.List;

/**
 * Index of the keys that have siblings and of the number and size of each bucket's keys. Its rows
 * are written with the keys, so they are exact after a crash. Used by one thread.
 */
public final class BucketIndex {
  private static final byte[] LISTED = new byte[0];

  private final BucketSizes sizes;

  /**
   * @param ranges Q
   */
  public BucketIndex(TableId table, RowStore store, int ranges) {
    this.sizes = new BucketSizes(table, store, ranges);
  }

  /**
   * Returns the changes of the index that belong to a batch. To be called once the batch before it
   * is in the store.
   */
  public List<RowChange> rows(ReplicaState.Batch batch) {
    List<RowChange> rows = new ArrayList<>();
    batch
        .after()
        .forEach(
            (key, after) -> {
              boolean had = hasSiblings(batch.before().get(key));
              if (had != hasSiblings(after)) {
                byte[] row = RowNames.conflict(RowNames.of(key));
                rows.add(new RowChange(row, had ? null : LISTED));
              }
            });
    sizes.addRows(batch, rows);
    return rows;
  }

  private static boolean hasSiblings(Siblings siblings) {
    return siblings.versions().size() > 1;
  }
}
