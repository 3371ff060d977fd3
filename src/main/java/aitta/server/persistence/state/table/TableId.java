package aitta.server.persistence.state.table;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a table: the rows of one event-sourced writer since this node took over the range.
 *
 * <p>Ordered by kind, range, taken, like the tables in the store.
 *
 * @param kind type of the rows: {@link #RANGE}, {@link #HINTS}, or another number above 0
 * @param range index of the key range; 0 for kinds with one table per node
 * @param taken epoch of the replica set in which this node took over the range, times {@link
 *     #TABLES_PER_EPOCH}, plus the number of earlier tables in that epoch. Taking a range again
 *     makes a new table, so rows left over from before are garbage.
 */
public record TableId(byte kind, int range, int taken) implements Comparable<TableId> {
  /** Keys of one range and their versions. */
  public static final byte RANGE = 1;

  /** Hints: versions stored for other nodes. */
  public static final byte HINTS = 2;

  /** Log of a range, with the objects of strong buckets. */
  public static final byte LOG = 3;

  /** Most tables of a range in one epoch. Each one after the first replaces a damaged one. */
  public static final int TABLES_PER_EPOCH = 1 << 16;

  private static final Pattern NAME =
      Pattern.compile("([a-z]+)([0-9]*)-([0-9]{1,10})-([0-9]{1,10})");

  public TableId {
    if (kind <= 0 || range < 0 || taken < 0) {
      throw new IllegalArgumentException(
          "no table has kind " + kind + ", range " + range + ", taken " + taken);
    }
  }

  public static TableId range(int range, int taken) {
    return new TableId(RANGE, range, taken);
  }

  /** First table of a range in an epoch of its replica set. */
  public static TableId inEpoch(int range, int epoch) {
    return range(range, Math.multiplyExact(epoch, TABLES_PER_EPOCH));
  }

  /** Table that replaces this one in the same epoch. */
  public TableId next() {
    if ((taken + 1) % TABLES_PER_EPOCH == 0) {
      throw new IllegalStateException(
          this + " is the last of " + TABLES_PER_EPOCH + " tables that one epoch may have");
    }
    return new TableId(kind, range, taken + 1);
  }

  public static TableId hints(int taken) {
    return new TableId(HINTS, 0, taken);
  }

  /** First table of a range's log. */
  public static TableId log(int range) {
    return new TableId(LOG, range, 0);
  }

  /** Persistence id of the writer: {@code range-17-1}, {@code hints-0-0}. */
  public String persistenceId() {
    return kindName() + "-" + range + "-" + taken;
  }

  /**
   * Parses the result of {@link #persistenceId()}.
   *
   * @throws IllegalArgumentException if {@code text} is anything else
   */
  public static TableId parse(String text) {
    Matcher parts = NAME.matcher(text);
    if (parts.matches()) {
      try {
        byte kind = kindOf(parts.group(1), parts.group(2));
        TableId table =
            new TableId(kind, Integer.parseInt(parts.group(3)), Integer.parseInt(parts.group(4)));
        if (table.persistenceId().equals(text)) {
          return table;
        }
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException("'" + text + "' holds a number too large", e);
      }
    }
    throw new IllegalArgumentException("'" + text + "' does not name a table");
  }

  private String kindName() {
    return kind == RANGE ? "range" : kind == HINTS ? "hints" : "kind" + kind;
  }

  private static byte kindOf(String word, String number) {
    if (word.equals("kind")) {
      return Byte.parseByte(number);
    }
    return word.equals("range") ? RANGE : word.equals("hints") ? HINTS : 0;
  }

  @Override
  public int compareTo(TableId other) {
    int order = Byte.compare(kind, other.kind);
    if (order == 0) {
      order = Integer.compare(range, other.range);
    }
    return order != 0 ? order : Integer.compare(taken, other.taken);
  }

  @Override
  public String toString() {
    return persistenceId();
  }
}
