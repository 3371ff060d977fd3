package aitta.server.persistence.state.table;

import java.util.List;
import java.util.Optional;

/**
 * Reads and writes the tables of a node. See {@link aitta.server.persistence.state.StateStore},
 * which keeps them on disk, for details and exceptions.
 */
public interface RowStore extends TableRows {
  /** Atomically applies the row changes of event {@code seqNr} and advances the table's mark. */
  void apply(TableId table, long seqNr, List<RowChange> changes, byte[] note);

  /**
   * Returns the table's last applied sequence number and its actor's state, or empty if no event
   * was applied.
   */
  Optional<TableMark> mark(TableId table);

  /** Waits until everything applied is on disk. */
  void flush();

  void drop(TableId table);
}
