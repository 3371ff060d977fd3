package aitta.server.hint;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.server.storage.SavedState;
import aitta.server.storage.TableId;
import aitta.server.storage.TableScan;

/** Reads hints from a checkpoint. */
public final class SavedHints {
  /** Visitor of hints. */
  public interface Visitor<E extends Exception> {
    void visit(Key key, Siblings siblings) throws E;
  }

  private SavedHints() {}

  /**
   * @throws aitta.core.codec.MalformedException if a hint is malformed
   */
  public static <E extends Exception> void read(SavedState state, Visitor<E> visitor) throws E {
    for (TableId table : state.marks().keySet()) {
      if (isOfHints(table)) {
        read(state, table, visitor);
      }
    }
  }

  /** Whether a table has hints. A node has several while a damaged one is read. */
  public static boolean isOfHints(TableId table) {
    return table.kind() == TableId.HINTS;
  }

  private static <E extends Exception> void read(
      SavedState state, TableId table, Visitor<E> visitor) throws E {
    try (TableScan scan = state.scan(table, new byte[0], null)) {
      while (scan.next()) {
        Hint hint = Hint.decode(scan.value());
        if (!hint.isDeleted()) {
          visitor.visit(HintId.ofRow(scan.row()).key(), hint.siblings());
        }
      }
    }
  }
}
