package aitta.core.strong.row;

import aitta.core.version.Dot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Buffers row changes on top of the committed rows, to be committed together as one Raft log entry.
 * Reads see the buffered changes. Not thread-safe.
 */
public final class Transaction implements Rows {
  /**
   * Maximum size of the changes in one log entry, including the row names. One write must fit: a
   * value of 16 MiB, a reply of 2 MiB that is stored for retries, and its key and bookkeeping rows.
   */
  public static final int MAX_BYTES = 19 << 20;

  private static final int CHANGES_BITS = 20;
  // Marks a row in a savepoint that the transaction had not changed before. It is compared by
  // identity.
  private static final byte[] UNCHANGED = new byte[0];

  /** The memory of a changed row beyond its name and value: array headers and map entries. */
  private static final int ROW_OVERHEAD_BYTES = 112;

  private final Overlay rows;
  private final Meter meter;
  private final long millis;
  private final long writer;
  // One map per open savepoint, innermost first. Each map holds the values to restore on rollback.
  private final Deque<TreeMap<byte[], byte[]>> savepoints = new ArrayDeque<>();
  // Every change to an object gets a unique, increasing id: the number of the Raft entry in the
  // high bits, and a counter from 1 in the low CHANGES_BITS bits. This field is the id with counter
  // 0, so the transaction's first change gets beforeFirst + 1.
  private final long beforeFirst;
  private long lastChange;
  private final long maxChange;
  private long bytes;
  private boolean isLimited = true;
  private @Nullable LogTime time; // null until it is needed

  /**
   * Creates a transaction whose new versions all carry the placeholder writer id {@link
   * Dot#DECIDED}. Version ids are then not unique across leaders, so use this constructor only if
   * clients never see those versions.
   */
  public Transaction(Rows committed, long entry, long millis) {
    this(committed, entry, millis, Dot.DECIDED);
  }

  /** Creates a transaction without limits on memory and time, for work that bounds itself. */
  public Transaction(Rows committed, long entry, long millis, long writer) {
    this(committed, entry, millis, writer, Meter.unlimited());
  }

  /**
   * Starts the transaction for one Raft log entry.
   *
   * @param committed the rows after all earlier entries were applied. They must not change during
   *     the transaction
   * @param entry the entry's number, which is higher than all earlier ones and below 2^43
   * @param millis the entry's timestamp in {@linkplain LogTime log time}, not lower than that of an
   *     earlier entry
   * @param writer the writer id for new versions, unique to this range and leader term. It keeps
   *     dots unique when entry numbers are reused, as in a restored cluster
   * @param meter polled at every row access
   */
  public Transaction(Rows committed, long entry, long millis, long writer, Meter meter) {
    this.meter = meter;
    this.rows = new Overlay(committed);
    this.writer = writer;
    this.millis = millis;
    this.beforeFirst = entry << CHANGES_BITS;
    this.lastChange = beforeFirst;
    this.maxChange = lastChange + (1 << CHANGES_BITS) - 1;
  }

  /** Returns the number of the entry that made a change. */
  public static long entryOf(long change) {
    return change >> CHANGES_BITS;
  }

  public Meter meter() {
    return meter;
  }

  /** Returns the log entry's timestamp in log time. Requests must not use any other clock. */
  public long millis() {
    return millis;
  }

  /** Returns the log entry's timestamp together with its offset from the wall clock. */
  public LogTime time() {
    if (time == null) {
      time = new LogTime(millis, LogTime.recordedIn(rows).offsetMillis());
    }
    return time;
  }

  /** Sets the offset of the log time. If the offset changes, the transaction is no longer empty. */
  public void setOffset(long offsetMillis) {
    if (offsetMillis != time().offsetMillis()) {
      time = new LogTime(millis, offsetMillis);
      putAnyway(Layout.LOG_TIME, offsetMillis == 0 ? Overlay.DELETED : time.encode());
    }
  }

  /** Records that the offset, if there is one, was still valid at the time of this entry. */
  public void confirmOffset() {
    if (time().offsetMillis() != 0) {
      putAnyway(Layout.LOG_TIME, time().encode());
    }
  }

  /** Allocates a change id that is higher than all ids in this and earlier log entries. */
  public long nextChange() {
    if (lastChange == maxChange) {
      throw new EntryFullException();
    }
    return ++lastChange;
  }

  /** Returns the most recently allocated change id. */
  public long lastChange() {
    return lastChange;
  }

  /** Returns the dot (writer id and change id) of the most recent change. */
  public Dot lastDot() {
    return new Dot(writer, lastChange);
  }

  // The meter forgives what a read allocates, because callers decode the row into a copy.
  @Override
  public byte @Nullable [] get(byte[] row) {
    long mark = meter.mark();
    byte[] value = rows.get(row);
    meter.discardSince(mark);
    meter.poll(row.length + (value == null ? 0L : value.length));
    return value;
  }

  /**
   * Sets or deletes a row.
   *
   * @param value null to delete the row
   * @throws EntryFullException if the changes now exceed {@link #MAX_BYTES}
   */
  public void put(byte[] row, byte @Nullable [] value) {
    byte[] after = value == null ? Overlay.DELETED : value;
    byte[] before = rows.put(row, after);
    long more = after.length - (before == null ? -row.length : before.length);
    bytes += more;
    meter.store(before == null ? more + ROW_OVERHEAD_BYTES : more);
    if (!savepoints.isEmpty()) {
      savepoints.peek().putIfAbsent(row, before == null ? UNCHANGED : before);
    }
    if (bytes > MAX_BYTES && isLimited) {
      throw new EntryFullException();
    }
    meter.poll((long) row.length + after.length);
  }

  /**
   * Returns the change id that precedes all change ids of this transaction. Ids up to this value
   * belong to earlier Raft entries.
   */
  public long beforeFirst() {
    return beforeFirst;
  }

  /**
   * Runs {@code change} without enforcing {@link #MAX_BYTES}. Use this method only for small
   * changes that must not fail.
   */
  public void beyondLimit(Runnable change) {
    isLimited = false;
    try {
      change.run();
    } finally {
      isLimited = true;
    }
  }

  /** Writes a small bookkeeping row, bypassing the size limit and the savepoints. */
  public void putAnyway(byte[] row, byte[] value) {
    rows.put(row, value);
  }

  @Override
  public @Nullable Row first(byte[] from, byte[] to) {
    long mark = meter.mark();
    return metered(mark, rows.first(from, to));
  }

  @Override
  public @Nullable Row last(byte[] from, byte[] to) {
    long mark = meter.mark();
    return metered(mark, rows.last(from, to));
  }

  private @Nullable Row metered(long mark, @Nullable Row row) {
    meter.discardSince(mark);
    meter.poll(row == null ? 0 : (long) row.name().length + row.stored().length);
    return row;
  }

  /**
   * Opens a savepoint, which must be closed by {@link #keep} or {@link #undo}. Savepoints may be
   * nested.
   */
  public void begin() {
    savepoints.push(new TreeMap<>(Arrays::compareUnsigned));
  }

  /**
   * Releases the innermost savepoint. Its changes remain unless an enclosing savepoint is rolled
   * back.
   */
  public void keep() {
    TreeMap<byte[], byte[]> before = savepoints.pop();
    if (!savepoints.isEmpty()) {
      before.forEach(savepoints.peek()::putIfAbsent);
    }
  }

  /** Rolls back to the innermost savepoint and releases it. */
  public void undo() {
    long bytesBefore = bytes;
    savepoints
        .pop()
        .forEach((row, before) -> {
          bytes -= Objects.requireNonNull(rows.changes().get(row)).length;
          if (before == UNCHANGED) {
            rows.restore(row, null);
            bytes -= row.length;
            meter.store(-ROW_OVERHEAD_BYTES);
          } else {
            rows.restore(row, before);
            bytes += before.length;
          }
        });
    meter.store(bytes - bytesBefore);
  }

  /** Returns whether no row has changed, in which case the responses need no log entry. */
  public boolean isEmpty() {
    return rows.changes().isEmpty();
  }

  /** Returns the size of the buffered changes, including the row names. */
  public long bytes() {
    return bytes;
  }

  /**
   * Returns whether the changes fill more than half of a Raft entry. Work that can continue in a
   * later entry should then stop, because the remaining half still has room for a row of any size.
   */
  public boolean isHalfFull() {
    return bytes > MAX_BYTES / 2;
  }

  /** Returns all changes, in the form that is replicated through the Raft log. */
  public EntryEffects effects() {
    List<Row> all = new ArrayList<>(rows.changes().size());
    rows.changes()
        .forEach((row, value) -> {
          if (value != Overlay.DELETED) {
            all.add(new Row(row, value));
          } else if (!Layout.isOfChange(row) || Layout.changeOf(row) <= beforeFirst) {
            // A change index row whose id belongs to this transaction was created and deleted
            // here. No replica has stored that row, so its delete is omitted. All other deletes
            // are replicated.
            all.add(new Row(row, null));
          }
        });
    return new EntryEffects(millis, all);
  }
}
