package aitta.server.persistence.state;

import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.Optional;

/**
 * In-memory state of one table. Writes need this object's lock; any thread may read.
 *
 * <p>A dropped table stays known while the store is open, so that nothing more is written to it.
 */
final class TableState {
  private final TombstoneCache tombstones = new TombstoneCache();
  private volatile TableMark mark;
  private volatile HeldRows held = HeldRows.NONE;
  private volatile long flushedSeqNr;
  private volatile boolean dropped;

  /**
   * @param stored mark on disk; null for a new table
   */
  TableState(TableMark stored) {
    mark = stored;
    flushedSeqNr = seqNr();
  }

  Optional<TableMark> mark() {
    return dropped ? Optional.empty() : Optional.ofNullable(mark);
  }

  /** Sequence number of the last event applied; 0 before the first. */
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
   * @throws IllegalArgumentException unless {@code seqNr} is higher than all before
   * @throws IllegalStateException if the table was dropped
   */
  void check(TableId table, long seqNr) {
    if (dropped) {
      throw new IllegalStateException(table + " was dropped: what comes next is another table");
    }
    if (mark != null && seqNr <= seqNr()) {
      throw new IllegalArgumentException(
          table + " has applied event " + seqNr() + " already, now comes " + seqNr);
    }
  }

  /** Rows up to the mark that RocksDB does not have yet. */
  HeldRows held() {
    return held;
  }

  /**
   * @param unwritten rows up to that mark that RocksDB does not have
   */
  void applied(TableMark now, HeldRows unwritten) {
    held = unwritten;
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
    held = HeldRows.NONE;
  }
}
