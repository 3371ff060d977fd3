package aitta.server.persistence.state.table;

import java.util.List;
import java.util.Optional;

/**
 * Reads and writes the tables of a node. See {@link aitta.server.persistence.state.StateStore},
 * which keeps them on disk, for details and exceptions.
 */
public interface RowStore extends TableRows {
  /**
   * Atomically applies the row changes of event {@code seqNr}, and stores {@code seqNr} and {@code
   * note} as the table's {@link TableMark}.
   */
  void apply(TableId table, long seqNr, List<RowChange> changes, byte[] note);

  /**
   * Returns the table's last applied sequence number and its actor's state, or empty if no event
   * was applied.
   */
  Optional<TableMark> mark(TableId table);

  /**
   * Returns whether corruption has destroyed every copy of the table's head. Its rows may then be
   * missing or outdated, and its position in the event journal is unknown.
   */
  default boolean hasLostHead(TableId table) {
    return !holes(table).isEmpty() && mark(table).equals(Optional.of(TableMark.NONE));
  }

  /**
   * Returns whether the store has yet to turn reported corruption of the table into holes. Until
   * then, a row inside a hole may be readable from a cache, and disappear later.
   */
  default boolean isIsolating(TableId table) {
    return false;
  }

  /** Returns whether reads of the table may fail because of reported or confirmed damage. */
  default boolean isFailing(TableId table) {
    return isIsolating(table) || !holes(table).isEmpty();
  }

  /** Blocks until all row changes that were applied before this call are on disk. */
  void flush();

  DiskSpace diskSpace();

  void drop(TableId table);

  /**
   * Atomically applies row changes outside of any event, and removes {@code span} from the table's
   * {@link Holes}. The result is durable after the next {@link #flush}. Only the table's writer may
   * call this method.
   */
  void fill(TableId table, Holes.Span span, List<RowChange> changes);

  /** Adds a span to the table's {@link Holes}, and keeps its rows. See {@link #fill}. */
  void addHole(TableId table, Holes.Span span);

  /** Like {@link #apply}, but outside of any event, so the sequence number may stay the same. */
  void repair(TableId table, TableMark mark, List<RowChange> changes);
}
