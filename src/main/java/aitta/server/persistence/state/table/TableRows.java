package aitta.server.persistence.state.table;

import org.jspecify.annotations.Nullable;

/** Provides read access to the tables of a running node or of a checkpoint. */
public interface TableRows {
  /** Returns the row's value, or null if the row does not exist. */
  byte @Nullable [] get(TableId table, byte[] row);

  /**
   * Opens a scan over the rows within the bounds, in key order.
   *
   * @param toExclusive the upper bound, or null to scan to the end of the table
   */
  RowScan scan(TableId table, byte[] fromInclusive, byte @Nullable [] toExclusive);

  /** Returns where the table may have lost rows. Another thread may add holes at any time. */
  default Holes holes(TableId table) {
    return Holes.NONE;
  }

  /** Like {@link #scan}, but returns the rows that are present instead of failing at a hole. */
  default RowScan scanReadable(TableId table, byte[] fromInclusive, byte @Nullable [] toExclusive) {
    return scan(table, fromInclusive, toExclusive);
  }
}
