package aitta.server.persistence.state.table;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a table: the rows that one event-sourced actor has written since this node became an
 * owner of the range.
 *
 * <p>Ids are ordered by their components, like the tables in the store.
 *
 * @param kind the type of the rows: {@link #RANGE}, {@link #HINTS}, {@link #RAFT_LOG}, or another
 *     positive number
 * @param range the index of the key range, or 0 for kinds with one table per node
 * @param taken distinguishes successive tables of a range. Its value is {@code epoch *
 *     TABLES_PER_EPOCH + n}, where {@code epoch} is the replica set epoch in which this node became
 *     an owner, and {@code n} is the number of earlier tables in that epoch. A node that regains a
 *     range therefore creates a new table and never reads leftover rows.
 */
public record TableId(byte kind, int range, int taken) implements Comparable<TableId> {
  /** The kind of table that stores the keys of one range and their versions. */
  public static final byte RANGE = 1;

  /** The kind of table that stores hints, which are writes kept for delivery to other nodes. */
  public static final byte HINTS = 2;

  /** The kind of table that stores a range's Raft log and the objects of strong buckets. */
  public static final byte RAFT_LOG = 3;

  /**
   * The maximum number of tables that a range can have in one epoch. Each table after the first
   * replaces a corrupt one.
   */
  public static final int TABLES_PER_EPOCH = 1 << 16;

  private static final Pattern NAME =
      Pattern.compile("([a-z]+)([0-9]*)-([0-9]{1,10})-([0-9]{1,10})");

  public TableId {
    if (kind <= 0 || range < 0 || taken < 0) {
      throw new IllegalArgumentException(
          "invalid table id: kind must be positive, and range and taken must not be negative"
              + " (kind="
              + kind
              + ", range="
              + range
              + ", taken="
              + taken
              + ")");
    }
  }

  public static TableId range(int range, int taken) {
    return new TableId(RANGE, range, taken);
  }

  /** Returns a range's first table in the given epoch of its replica set. */
  public static TableId inEpoch(int range, int epoch) {
    return range(range, Math.multiplyExact(epoch, TABLES_PER_EPOCH));
  }

  /**
   * Returns the id of the table that replaces this table, for example after corruption, within the
   * same replica set epoch.
   */
  public TableId next() {
    if ((taken + 1) % TABLES_PER_EPOCH == 0) {
      throw new IllegalStateException(
          "cannot replace " + this + ": the limit is " + TABLES_PER_EPOCH + " tables per epoch");
    }
    return new TableId(kind, range, taken + 1);
  }

  public static TableId hints(int taken) {
    return new TableId(HINTS, 0, taken);
  }

  /** Returns the first table of a range's Raft log. */
  public static TableId log(int range) {
    return new TableId(RAFT_LOG, range, 0);
  }

  /**
   * Returns the persistence id of the table's actor, such as {@code range-17-1} or {@code
   * hints-0-0}.
   */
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
        throw new IllegalArgumentException("'" + text + "' contains a number that is too large", e);
      }
    }
    throw new IllegalArgumentException("'" + text + "' is not a table name such as range-17-1");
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
