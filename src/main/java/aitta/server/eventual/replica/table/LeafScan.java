package aitta.server.eventual.replica.table;

import aitta.core.quorum.ListRequest;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.Arrays;

/**
 * Scans keys' rows in the order of the Merkle tree's leaves, so in that of their hashes. The leaf
 * precedes each row. Skips what lies beside the wanted rows of a leaf, such as other buckets.
 */
public final class LeafScan implements RowScan {
  private static final int LEAF_AT = RowNames.listed().length;
  private static final int ROW_AT = LEAF_AT + ListRequest.LEAF;

  private final RowStore store;
  private final TableId table;
  private final byte[] lowest;
  private final byte[] behind;
  private final RowScan scan;

  /**
   * @param from leaf and row to begin with
   * @param lowest first wanted row of each leaf
   * @param behind first row of each leaf that is not wanted any more
   */
  public LeafScan(RowStore store, TableId table, byte[] from, byte[] lowest, byte[] behind) {
    this.store = store;
    this.table = table;
    this.lowest = lowest;
    this.behind = behind;
    byte[] listed = RowNames.listed();
    this.scan = store.scan(table, RowNames.joined(listed, from), RowNames.endOf(listed));
  }

  @Override
  public boolean next() {
    while (scan.next()) {
      byte[] row = scan.row();
      if (compare(row, lowest) < 0) {
        scan.seek(RowNames.listed(RowNames.leafOf(row), lowest));
      } else if (compare(row, behind) >= 0) {
        scan.seek(RowNames.listed(RowNames.leafOf(row) + 1, lowest));
      } else {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean previous() {
    throw new UnsupportedOperationException("leaves are scanned forward alone");
  }

  private static int compare(byte[] listed, byte[] row) {
    return Arrays.compareUnsigned(listed, ROW_AT, listed.length, row, 0, row.length);
  }

  @Override
  public void seek(byte[] row) {
    scan.seek(RowNames.joined(RowNames.listed(), row));
  }

  @Override
  public byte[] row() {
    byte[] row = scan.row();
    return Arrays.copyOfRange(row, LEAF_AT, row.length);
  }

  /** Value of the key's row; null if it was deleted since the scan began. */
  @Override
  public byte[] value() {
    byte[] row = scan.row();
    return store.get(table, Arrays.copyOfRange(row, ROW_AT, row.length));
  }

  @Override
  public void close() {
    scan.close();
  }
}
