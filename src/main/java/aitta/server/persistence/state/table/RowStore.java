package aitta.server.persistence.state.table;

import java.util.List;
import java.util.Optional;

/**
 * Reads and writes the tables of a node. See {@link aitta.server.persistence.state.StateStore},
 * which keeps them on disk, for details and exceptions.
 */
public interface RowStore extends TableRows {
  /** Applies event {@code seqNr} to the table. */
  void apply(TableId table, long seqNr, List<RowChange> changes, byte[] note);

  /** Mark of the last event applied to the table; empty before the first. */
  Optional<TableMark> mark(TableId table);

  /** Waits until everything applied is on disk. */
  void flush();

  void drop(TableId table);
}
