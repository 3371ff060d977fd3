package aitta.server.eventual.replica.table;

import aitta.core.request.ListRequest;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Scans key rows in the order of the Merkle tree's leaves, which is the order of the keys' hashes.
 * Each returned row name is prefixed with its leaf number. Within each leaf, the scan skips rows
 * outside the requested bounds, such as those of other buckets.
 */
public final class LeafScan implements RowScan {
  private static final int LEAF_AT = RowNames.leafIndexRow().length;
  private static final int ROW_AT = LEAF_AT + ListRequest.LEAF;

  private final byte[] lowerBound;
  private final byte[] upperBound;
  private final RowScan scan;

  /**
   * Opens a scan.
   *
   * @param from the leaf number and row name at which to start
   * @param lowerBound the inclusive lower bound for row names within each leaf
   * @param upperBound the exclusive upper bound for row names within each leaf
   */
  public LeafScan(
      RowStore store, TableId table, byte[] from, byte[] lowerBound, byte[] upperBound) {
    this.lowerBound = lowerBound;
    this.upperBound = upperBound;
    byte[] listed = RowNames.leafIndexRow();
    this.scan = store.scan(table, RowNames.joined(listed, from), RowNames.endOf(listed));
  }

  @Override
  public boolean next() {
    while (scan.next()) {
      byte[] row = scan.row();
      if (compare(row, lowerBound) < 0) {
        scan.seek(RowNames.leafIndexRow(RowNames.leafOf(row), lowerBound));
      } else if (compare(row, upperBound) >= 0) {
        scan.seek(RowNames.leafIndexRow(RowNames.leafOf(row) + 1, lowerBound));
      } else {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean previous() {
    throw new UnsupportedOperationException("a scan in Merkle leaf order cannot move backwards");
  }

  private static int compare(byte[] listed, byte[] row) {
    return Arrays.compareUnsigned(listed, ROW_AT, listed.length, row, 0, row.length);
  }

  @Override
  public void seek(byte[] row) {
    scan.seek(RowNames.joined(RowNames.leafIndexRow(), row));
  }

  @Override
  public TableMark mark() {
    return scan.mark();
  }

  @Override
  public byte @Nullable [] get(byte[] row) {
    return scan.get(row);
  }

  @Override
  public byte[] row() {
    byte[] row = scan.row();
    return Arrays.copyOfRange(row, LEAF_AT, row.length);
  }

  /** Returns the value of the current key's row, or an empty array if there is none. */
  @Override
  public byte[] value() {
    byte[] row = scan.row();
    return Objects.requireNonNullElse(
        scan.get(Arrays.copyOfRange(row, ROW_AT, row.length)), new byte[0]);
  }

  @Override
  public void close() {
    scan.close();
  }
}
