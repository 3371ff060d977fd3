package aitta.server.eventual.hint;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.server.persistence.state.CheckpointReader;
import aitta.server.persistence.state.TableScan;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Reads hints from a RocksDB checkpoint. */
public final class SavedHints {
  /** Receives the key and siblings of each hint. */
  public interface Visitor<E extends Exception> {
    void visit(Key key, Siblings siblings) throws E;
  }

  private record Location(CheckpointReader state, TableId table, byte[] row) {}

  private final Map<Integer, List<Location>> byRange = new HashMap<>();

  /**
   * Prepares to read hints range by range. Hints are stored by target node, so this reads all of
   * them once and keeps an index of their row names in memory.
   *
   * @param ranges number of ranges in the ring
   * @throws aitta.core.codec.MalformedException if a hint is malformed
   */
  public SavedHints(List<CheckpointReader> states, int ranges) {
    for (CheckpointReader state : states) {
      for (TableId table : state.marks().keySet()) {
        if (isOfHints(table)) {
          index(state, table, ranges);
        }
      }
    }
  }

  private void index(CheckpointReader state, TableId table, int ranges) {
    try (TableScan scan = state.scan(table, new byte[0], null)) {
      while (scan.next()) {
        if (!Hint.decode(scan.value()).isDeleted()) {
          byRange
              .computeIfAbsent(HintId.ofRow(scan.row()).key().range(ranges), r -> new ArrayList<>())
              .add(new Location(state, table, scan.row()));
        }
      }
    }
  }

  /** Visits the hints for the keys of a range, in no particular order. */
  public void visit(int range, BiConsumer<Key, Siblings> visitor) {
    for (Location hint : byRange.getOrDefault(range, List.of())) {
      byte[] value = hint.state().get(hint.table(), hint.row());
      visitor.accept(HintId.ofRow(hint.row()).key(), Hint.decode(value).siblings());
    }
  }

  /**
   * Visits all hints of a checkpoint.
   *
   * @throws aitta.core.codec.MalformedException if a hint is malformed
   */
  public static <E extends Exception> void read(CheckpointReader state, Visitor<E> visitor)
      throws E {
    for (TableId table : state.marks().keySet()) {
      if (isOfHints(table)) {
        read(state, table, visitor);
      }
    }
  }

  /**
   * Returns whether a table is a hint table. A node has several of them while it salvages a damaged
   * one.
   */
  public static boolean isOfHints(TableId table) {
    return table.kind() == TableId.HINTS;
  }

  private static <E extends Exception> void read(
      CheckpointReader state, TableId table, Visitor<E> visitor) throws E {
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
