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

/** Iterates over hints and skips damaged rows. Used by one thread. */
final class HintRows {
  /** Visitor of rows. */
  interface Visitor {
    /**
     * @param bytes size of the row's value
     * @return whether to continue
     */
    boolean visit(HintId id, Hint hint, int bytes);
  }

  private static final int MAX_REPORTED = 1000;

  /** Longest prefix, in bytes, by which a readable row is sought; a longer one skips fewer rows. */
  private static final int MAX_DEPTH = 96;

  private final RowStore store;
  private final Supplier<TableId> table;
  private final Consumer<String> onUnreadable;
  private final Set<String> reported = new HashSet<>();

  /**
   * @param table the table in use
   * @param onUnreadable called once for each place that cannot be read
   */
  HintRows(RowStore store, Supplier<TableId> table, Consumer<String> onUnreadable) {
    this.store = store;
    this.table = table;
    this.onUnreadable = onUnreadable;
  }

  /** Returns the number of places that could not be read so far. */
  int damagedPlaces() {
    return reported.size();
  }

  /**
   * Visits rows until the visitor has enough.
   *
   * @param end exclusive end; null for all rows
   * @return the last visited row; null if the end was reached
   */
  byte[] walk(byte[] from, byte[] end, Visitor visitor) {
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
      report("row " + HexFormat.of().formatHex(row), e); // malformed row name
    }
    return true;
  }

  static byte[] successor(byte[] row) {
    return Arrays.copyOf(row, row.length + 1);
  }

  /**
   * Finds the least row name after {@code at} from which reading is possible, byte by byte. Rows in
   * between are skipped.
   *
   * @return null if nothing is left before {@code end}
   */
  private byte[] nextReadable(byte[] at, byte[] end) {
    byte[] below = new byte[0]; // prefix of the wanted name, or the greatest one before it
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
   * Returns the least byte that, appended to {@code below}, makes a readable name; 256 for none.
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
      return false; // reported when it was met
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

  private void report(String place, RuntimeException e) {
    if (reported.size() < MAX_REPORTED && reported.add(place)) {
      onUnreadable.accept(place + ": " + e.getMessage());
    }
  }
}
