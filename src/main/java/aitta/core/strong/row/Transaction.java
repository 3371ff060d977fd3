package aitta.core.strong.row;

import aitta.core.version.Dot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;

/**
 * Changes that will be decided together, as one entry of the log, over rows that are decided. Reads
 * see the changes. For one thread.
 */
public final class Transaction implements Rows {
  /** Most bytes that an entry changes, names of rows included. */
  public static final int MAX_BYTES = 16 << 20;

  private static final int CHANGES_BITS = 20;
  private static final byte[] UNCHANGED = new byte[0]; // by identity, in savepoints

  private final Overlay rows;
  private final long millis;
  private final long writer;
  private final Deque<TreeMap<byte[], byte[]>> savepoints = new ArrayDeque<>(); // what was there
  private final long beforeFirst; // id of a change
  private long lastChange;
  private final long maxChange;
  private long bytes;
  private boolean isLimited = true;

  /** Creates a transaction whose new versions, if it has any, are never shown to clients. */
  public Transaction(Rows decided, long entry, long millis) {
    this(decided, entry, millis, Dot.DECIDED);
  }

  /**
   * @param decided rows as all earlier entries left them; they stay so until the end
   * @param entry number of the entry, higher than all before; below 2^43
   * @param millis time of the entry, ms since 1970; not before that of an earlier one
   * @param writer writer id for new versions, unique to this range and leader term. It keeps dots
   *     unique when entry numbers are reused, as in a restored cluster
   */
  public Transaction(Rows decided, long entry, long millis, long writer) {
    this.rows = new Overlay(decided);
    this.writer = writer;
    this.millis = millis;
    this.beforeFirst = entry << CHANGES_BITS;
    this.lastChange = beforeFirst;
    this.maxChange = lastChange + (1 << CHANGES_BITS) - 1;
  }

  /** Time of the entry, ms since 1970: the only clock there is. */
  public long millis() {
    return millis;
  }

  /** Makes an id for a change: higher than all before, in this entry and in earlier ones. */
  public long nextChange() {
    if (lastChange == maxChange) {
      throw new EntryFullException();
    }
    return ++lastChange;
  }

  /** Id of the last change made. */
  public long lastChange() {
    return lastChange;
  }

  /** Dot of the last change made. */
  public Dot lastDot() {
    return new Dot(writer, lastChange);
  }

  @Override
  public byte[] get(byte[] row) {
    return rows.get(row);
  }

  /**
   * Changes a row.
   *
   * @param value null to delete it
   * @throws EntryFullException if that is too much for one entry
   */
  public void put(byte[] row, byte[] value) {
    byte[] after = value == null ? Overlay.DELETED : value;
    byte[] before = rows.put(row, after);
    bytes += after.length - (before == null ? -row.length : before.length);
    if (!savepoints.isEmpty()) {
      savepoints.peek().putIfAbsent(row, before == null ? UNCHANGED : before);
    }
    if (bytes > MAX_BYTES && isLimited) {
      throw new EntryFullException();
    }
  }

  /** Id below which there is no change of this entry. */
  public long beforeFirst() {
    return beforeFirst;
  }

  /** Makes a small change that must not fail, even if it takes the entry beyond its limit. */
  public void beyondLimit(Runnable change) {
    isLimited = false;
    try {
      change.run();
    } finally {
      isLimited = true;
    }
  }

  /** Changes a small row for which every entry has room. */
  public void putAnyway(byte[] row, byte[] value) {
    rows.put(row, value);
  }

  @Override
  public Row first(byte[] from, byte[] to) {
    return rows.first(from, to);
  }

  @Override
  public Row last(byte[] from, byte[] to) {
    return rows.last(from, to);
  }

  /** Begins a part that may be undone by itself. Parts lie in each other. */
  public void begin() {
    savepoints.push(new TreeMap<>(Arrays::compareUnsigned));
  }

  /** Ends the innermost part; its changes stay, as long as those of the part around it do. */
  public void keep() {
    TreeMap<byte[], byte[]> before = savepoints.pop();
    if (!savepoints.isEmpty()) {
      before.forEach(savepoints.peek()::putIfAbsent);
    }
  }

  /** Ends the innermost part and undoes its changes. */
  public void undo() {
    savepoints
        .pop()
        .forEach(
            (row, before) -> {
              bytes -= rows.changes().get(row).length;
              if (before == UNCHANGED) {
                rows.restore(row, null);
                bytes -= row.length;
              } else {
                rows.restore(row, before);
                bytes += before.length;
              }
            });
  }

  /** Whether nothing has changed. Answers may then be given without an entry. */
  public boolean isEmpty() {
    return rows.changes().isEmpty();
  }

  /** Size of the changes. */
  public long bytes() {
    return bytes;
  }

  /** Whether work that can go on in a later entry should stop, while one more row still fits. */
  public boolean isHalfFull() {
    return bytes > MAX_BYTES / 2;
  }

  /** All changes, for the log. */
  public EntryEffects effects() {
    List<Row> all = new ArrayList<>(rows.changes().size());
    rows.changes()
        .forEach(
            (row, value) -> {
              if (value != Overlay.DELETED) {
                all.add(new Row(row, value));
              } else if (!Layout.isOfChange(row) || Layout.changeOf(row) <= beforeFirst) {
                all.add(new Row(row, null)); // others have come and gone within this entry
              }
            });
    return new EntryEffects(millis, all);
  }
}
