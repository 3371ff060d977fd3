package aitta.server.persistence.state.table;

/** Reads the rows of tables: those of a running node, or of a checkpoint. */
public interface TableRows {
  /** Value of the row; null if there is none. */
  byte[] get(TableId table, byte[] row);

  /**
   * Scans rows in order.
   *
   * @param toExclusive null for the end of the table
   */
  RowScan scan(TableId table, byte[] fromInclusive, byte[] toExclusive);
}
