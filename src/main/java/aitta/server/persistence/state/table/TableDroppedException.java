package aitta.server.persistence.state.table;

/** Thrown by a scan whose table has been dropped, because it would otherwise miss rows. */
public final class TableDroppedException extends StorageException {
  public TableDroppedException(TableId table) {
    super(table + " was dropped during a scan; restart the scan", null);
  }
}
