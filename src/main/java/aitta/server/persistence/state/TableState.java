package aitta.server.persistence.state;

import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.Optional;

/**
 * The in-memory state of one table. Writers must hold this object's lock; any thread may read.
 *
 * <p>The store keeps the state of a dropped table until it is closed, in order to reject further
 * writes to that table.
 */
final class TableState {
  private final TombstoneCache tombstones = new TombstoneCache();
  private volatile TableMark mark;
  private volatile BufferedRows buffered = BufferedRows.NONE;
  private volatile long flushedSeqNr;
  private volatile boolean dropped;

  /**
   * Creates the state of a table with an empty write buffer.
   *
   * @param stored the table's metadata as read from disk, or null for a new table
   */
  TableState(TableMark stored) {
    mark = stored;
    flushedSeqNr = seqNr();
  }

  Optional<TableMark> mark() {
    return dropped ? Optional.empty() : Optional.ofNullable(mark);
  }

  /** Returns the sequence number of the last applied event, or 0 if there is none. */
  long seqNr() {
    TableMark known = mark;
    return known == null ? 0 : known.seqNr();
  }

  long flushedSeqNr() {
    return dropped ? 0 : flushedSeqNr;
  }

  /**
   * Checks that an event may be applied.
   *
   * @throws IllegalArgumentException unless {@code seqNr} is higher than that of the last applied
   *     event
   * @throws IllegalStateException if the table was dropped
   */
  void check(TableId table, long seqNr) {
    if (dropped) {
      throw new IllegalStateException(table + " was dropped and accepts no more writes");
    }
    if (mark != null && seqNr <= seqNr()) {
      throw new IllegalArgumentException(
          "cannot apply event "
              + seqNr
              + " to "
              + table
              + ", which is already at event "
              + seqNr());
    }
  }

  /** Returns the row changes that have been applied but not yet written to RocksDB. */
  BufferedRows buffered() {
    return buffered;
  }

  /**
   * Records that an event has been applied to the table.
   *
   * @param now the event's sequence number and the actor's state after the event
   * @param unwritten the applied row changes that have not been written to RocksDB yet
   */
  void applied(TableMark now, BufferedRows unwritten) {
    buffered = unwritten;
    mark = now;
  }

  TombstoneCache tombstones() {
    return tombstones;
  }

  void flushed(long seqNr) {
    flushedSeqNr = Math.max(flushedSeqNr, seqNr);
  }

  void drop() {
    dropped = true;
    tombstones.drop();
    mark = null;
    buffered = BufferedRows.NONE;
  }
}
