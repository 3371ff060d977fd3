package aitta.server.eventual.hint;

import aitta.core.codec.MalformedException;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Iterates over the hints in a table, skipping damaged rows. Not thread-safe. */
final class HintRows {
  /** Receives each readable hint of a scan. */
  interface Visitor {
    /**
     * Processes one hint, and returns whether the scan should continue.
     *
     * @param bytes the size of the encoded hint
     */
    boolean visit(HintId id, Hint hint, int bytes);
  }

  private static final int MAX_REPORTED = 1000;

  private final RowStore store;
  private final TableId table;
  private final Consumer<String> onUnreadable;
  private final Set<String> reported = new HashSet<>();

  /**
   * Creates an iterator over hints.
   *
   * @param onUnreadable called once for each row or block that cannot be read
   */
  HintRows(RowStore store, TableId table, Consumer<String> onUnreadable) {
    this.store = store;
    this.table = table;
    this.onUnreadable = onUnreadable;
  }

  /** Returns the number of unreadable rows and blocks found so far. */
  int unreadableCount() {
    return reported.size();
  }

  /**
   * Passes hints to the visitor in row order, until the visitor returns false or the rows are
   * exhausted.
   *
   * @param end the exclusive upper bound, or null to scan to the end of the table
   * @return the row at which the visitor stopped, or null if the rows were exhausted
   */
  byte @Nullable [] scan(byte[] from, byte @Nullable [] end, Visitor visitor) {
    try (RowScan scan = store.scanReadable(table, from, end)) {
      while (scan.next()) {
        byte[] row = scan.row();
        if (!visit(row, scan.value(), visitor)) {
          return row;
        }
      }
      return null;
    }
  }

  /**
   * Gives up the hints in the table's holes, which no node can supply. Its writer must be stopped.
   */
  void closeHoles() {
    for (Holes.Span span : store.holes(table).spans()) {
      report("rows " + span, Holes.failure(table));
      store.fill(table, span, List.of());
    }
  }

  private boolean visit(byte[] row, byte[] value, Visitor visitor) {
    HintId id = null;
    try {
      id = HintId.ofRow(row);
      return visitor.visit(id, Hint.decode(value), value.length);
    } catch (MalformedException | IllegalArgumentException e) {
      report(id == null ? "row " + HexFormat.of().formatHex(row) : id.toString(), e);
    } catch (IndexOutOfBoundsException | NegativeArraySizeException e) {
      report("row " + HexFormat.of().formatHex(row), e); // The row name itself is malformed.
    }
    return true;
  }

  static byte[] successor(byte[] row) {
    return Arrays.copyOf(row, row.length + 1);
  }

  private void report(String location, RuntimeException e) {
    if (reported.size() < MAX_REPORTED && reported.add(location)) {
      onUnreadable.accept(location + ": " + e.getMessage());
    }
  }
}
