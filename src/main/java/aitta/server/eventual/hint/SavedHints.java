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
import java.util.Objects;

/** Reads hints from a RocksDB checkpoint. */
public final class SavedHints {
  /** Receives the key and siblings of each hint. */
  public interface Visitor<E extends Exception> {
    void visit(Key key, Siblings siblings) throws E;
  }

  /** The most memory that the index may use, in bytes. */
  private static final long MAX_INDEX_BYTES = 8 << 20;

  /** The estimated memory of an index entry without its row name, in bytes. */
  private static final int ENTRY_BYTES = 56;

  private record Location(CheckpointReader state, TableId table, byte[] row) {}

  private interface RowVisitor<E extends Exception> {
    void visit(int range, Location hint) throws E;
  }

  private final List<CheckpointReader> states;
  private final long maxIndexBytes;
  private final long[] indexBytes; // The memory that each range needs in the index.
  private final Map<Integer, List<Location>> index = new HashMap<>();

  /**
   * Prepares to read hints range by range. Hints are stored by target node, so each search for the
   * hints of a range reads the names of all hints. One search indexes as many consecutive ranges as
   * fit in a bounded index.
   *
   * @param ranges number of ranges in the ring
   */
  public SavedHints(List<CheckpointReader> states, int ranges) {
    this(states, ranges, MAX_INDEX_BYTES);
  }

  SavedHints(List<CheckpointReader> states, int ranges, long maxIndexBytes) {
    this.states = states;
    this.maxIndexBytes = maxIndexBytes;
    indexBytes = new long[ranges];
    search((range, hint) -> indexBytes[range] += ENTRY_BYTES + hint.row().length);
  }

  private <E extends Exception> void search(RowVisitor<E> visitor) throws E {
    for (CheckpointReader state : states) {
      for (TableId table : state.marks().keySet().stream().filter(SavedHints::isOfHints).toList()) {
        try (TableScan scan = state.scanReadable(table, new byte[0], null)) {
          while (scan.next()) {
            int range = HintId.ofRow(scan.row()).key().range(indexBytes.length);
            visitor.visit(range, new Location(state, table, scan.row()));
          }
        }
      }
    }
  }

  /**
   * Visits the hints for the keys of a range, in no particular order. Visiting the ranges in
   * ascending order needs the fewest searches.
   *
   * @throws aitta.core.codec.MalformedException if a hint is malformed
   */
  public <E extends Exception> void visit(int range, Visitor<E> visitor) throws E {
    if (indexBytes[range] > maxIndexBytes) {
      this.<E>search((found, hint) -> {
        if (found == range) {
          visit(hint, visitor);
        }
      });
    } else if (indexBytes[range] > 0) {
      if (!index.containsKey(range)) {
        indexFrom(range);
      }
      for (Location hint : index.getOrDefault(range, List.of())) {
        visit(hint, visitor);
      }
    }
  }

  private void indexFrom(int first) {
    index.clear();
    long bytes = 0;
    for (int range = first; range < indexBytes.length; range++) {
      bytes += indexBytes[range];
      if (bytes > maxIndexBytes) {
        break;
      }
      index.put(range, new ArrayList<>());
    }
    search((range, hint) -> {
      List<Location> hints = index.get(range);
      if (hints != null) {
        hints.add(hint);
      }
    });
  }

  private static <E extends Exception> void visit(Location at, Visitor<E> visitor) throws E {
    Hint hint = Hint.decode(Objects.requireNonNull(at.state().get(at.table(), at.row())));
    if (!hint.isDeleted()) {
      visitor.visit(HintId.ofRow(at.row()).key(), hint.siblings());
    }
  }

  /**
   * Visits all hints of a checkpoint.
   *
   * @throws aitta.core.codec.MalformedException if a hint is malformed
   */
  public static <E extends Exception> void read(CheckpointReader state, Visitor<E> visitor)
      throws E {
    for (TableId table : state.marks().keySet().stream().filter(SavedHints::isOfHints).toList()) {
      try (TableScan scan = state.scanReadable(table, new byte[0], null)) {
        while (scan.next()) {
          Hint hint = Hint.decode(scan.value());
          if (!hint.isDeleted()) {
            visitor.visit(HintId.ofRow(scan.row()).key(), hint.siblings());
          }
        }
      }
    }
  }

  /** Returns whether a table is a hint table. */
  public static boolean isOfHints(TableId table) {
    return table.kind() == TableId.HINTS;
  }
}
