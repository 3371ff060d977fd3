package aitta.server.eventual.hint;

import aitta.core.codec.MalformedException;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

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

  /**
   * The maximum length, in bytes, of the row names that the search for the end of a damaged block
   * tries. With longer names, the search is more precise and skips fewer intact rows.
   */
  private static final int MAX_DEPTH = 96;

  private final RowStore store;
  private final Supplier<TableId> table;
  private final Consumer<String> onUnreadable;
  private final Set<String> reported = new HashSet<>();

  /**
   * Creates an iterator over hints.
   *
   * @param table supplies the table that is currently in use
   * @param onUnreadable called once for each row or block that cannot be read
   */
  HintRows(RowStore store, Supplier<TableId> table, Consumer<String> onUnreadable) {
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
  byte[] scan(byte[] from, byte[] end, Visitor visitor) {
    byte[] at = from;
    while (at != null) {
      try (RowScan scan = store.scan(table.get(), at, end)) {
        while (scan.next()) {
          byte[] row = scan.row();
          at = successor(row);
          if (!visit(row, scan.value(), visitor)) {
            return row;
          }
        }
        return null;
      } catch (CorruptionException e) {
        report("after row " + HexFormat.of().formatHex(at), e);
        at = nextReadable(at, end);
      }
    }
    return null;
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

  /**
   * Skips a damaged block: finds the smallest row name after {@code at} from which a scan succeeds,
   * with a binary search for each byte of the name.
   *
   * @return that name, or null if nothing readable remains before {@code end}
   */
  private byte[] nextReadable(byte[] at, byte[] end) {
    byte[] below = new byte[0]; // The longest prefix found so far from which a scan still fails.
    byte[] best = null;
    int depth = Math.min(MAX_DEPTH, at.length + 16);
    for (int i = 0; i < depth; i++) {
      int least = leastReadable(below, at, end);
      best = least <= 0xff ? with(below, least) : best;
      if (least == 0) {
        break;
      }
      below = with(below, least - 1);
    }
    return best == null || isAtEnd(best, end) ? null : best;
  }

  /**
   * Returns the smallest byte that, appended to {@code below}, gives a row name from which a scan
   * succeeds, or 256 if there is none.
   */
  private int leastReadable(byte[] below, byte[] at, byte[] end) {
    int low = 0;
    int high = 0x100;
    while (low < high) {
      int middle = (low + high) / 2;
      if (isReadableFrom(with(below, middle), at, end)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private boolean isReadableFrom(byte[] name, byte[] at, byte[] end) {
    if (Arrays.compareUnsigned(name, at) <= 0) {
      return false;
    }
    if (isAtEnd(name, end)) {
      return true;
    }
    try (RowScan scan = store.scan(table.get(), name, end)) {
      scan.next();
      return true;
    } catch (CorruptionException e) {
      return false; // The caller has already reported this damage.
    }
  }

  private static boolean isAtEnd(byte[] name, byte[] end) {
    return end != null && Arrays.compareUnsigned(name, end) >= 0;
  }

  private static byte[] with(byte[] below, int last) {
    byte[] name = Arrays.copyOf(below, below.length + 1);
    name[below.length] = (byte) last;
    return name;
  }

  private void report(String location, RuntimeException e) {
    if (reported.size() < MAX_REPORTED && reported.add(location)) {
      onUnreadable.accept(location + ": " + e.getMessage());
    }
  }
}
