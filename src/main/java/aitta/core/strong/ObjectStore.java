package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.strong.row.EntryFullException;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.LogTime;
import aitta.core.strong.row.Meter;
import aitta.core.strong.row.Notice;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Scan;
import aitta.core.strong.row.Transaction;
import aitta.core.version.Dot;
import aitta.core.version.Version;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and modifies the objects of strong buckets within one transaction. Each call sees all
 * earlier changes.
 *
 * <p>Any call that encounters an expired object deletes it. Even a read can therefore change rows,
 * and its result is then valid only once the log entry is committed.
 *
 * <p>Any call may throw {@link EntryFullException} after doing part of its work, so run requests
 * {@link #atomically}.
 */
public final class ObjectStore {
  /** The expiry time of an object that has no TTL. */
  public static final long NEVER = 0;

  private static final byte[] NOTHING = new byte[0];
  private static final List<byte[]> NO_ROWS = List.of();

  /** The memory of a key or a notification beyond its names and its message, in bytes. */
  private static final int OVERHEAD_BYTES = 96;

  private final Transaction rows;
  private final List<Key> ended = new ArrayList<>();
  private final List<Notice> notices = new ArrayList<>();
  // Changed keys that clients may be blocked on.
  private final Set<Key> changed = new LinkedHashSet<>();
  private final Set<Key> deletedStreams = new HashSet<>();
  private byte @Nullable [] lastRow;
  private @Nullable StoredObject last; // Caches the decoded form of lastRow.

  public ObjectStore(Transaction rows) {
    this.rows = rows;
  }

  public Transaction rows() {
    return rows;
  }

  public Meter meter() {
    return rows.meter();
  }

  /**
   * Returns whether the transaction is still empty. A change that does not fit into an empty
   * transaction never will.
   */
  public boolean isUnchanged() {
    return rows.isEmpty();
  }

  /**
   * Returns a counter that increases with each change, including changes that are rolled back
   * later.
   */
  public long changes() {
    return rows.lastChange();
  }

  /**
   * Returns the keys created or changed since the last call, so that clients blocked on them can be
   * woken. The result may include keys whose changes were rolled back.
   */
  public List<Key> takeChanged() {
    List<Key> taken = List.copyOf(changed);
    changed.clear();
    return taken;
  }

  /** Makes {@link #takeChanged} report a key, so that the clients blocked on it run again. */
  public void wake(Key key) {
    changed.add(key);
  }

  /**
   * Returns whether the clients blocked on a key may get a reply now: either its object exists, or
   * it was a stream whose deletion must be reported to its consumers.
   */
  public boolean mayUnblock(Key key) {
    return find(key) != null || deletedStreams.contains(key);
  }

  /**
   * Returns the id of an object's last change, which may be its deletion, or 0 if no change is
   * known.
   */
  public long lastChange(Key key) {
    if (!key.isStorable()) {
      return 0;
    }
    long mark = meter().mark();
    StoredObject found = find(key);
    long change = found == null ? ChangeIndex.deletion(rows, key) : found.change();
    meter().discardSince(mark);
    return change;
  }

  /** Returns the stored replies to blocking commands. */
  public BlockingReplies blockingReplies() {
    return new BlockingReplies(rows);
  }

  /** Returns the stored replies that deduplicate retried writes. */
  public RetryReplies retryReplies() {
    return new RetryReplies(rows);
  }

  /**
   * Returns the log entry's timestamp in {@linkplain LogTime log time}. All operations of this
   * transaction use it as the current time.
   */
  public long millis() {
    return rows.millis();
  }

  /** Returns the current time, which converts between stored times and those that clients see. */
  public LogTime time() {
    return rows.time();
  }

  /**
   * Runs {@code work} and rolls back its changes if it throws. Calls may be nested. Expired objects
   * that {@code work} deleted are not restored, because the failure may have depended on their
   * absence.
   */
  public <T> T atomically(Supplier<T> work) {
    int endedBefore = ended.size();
    int noticesBefore = notices.size();
    rows.begin();
    try {
      T result = work.get();
      rows.keep();
      return result;
    } catch (RuntimeException | Error e) {
      rows.undo();
      notices.subList(noticesBefore, notices.size()).clear();
      if (!(e instanceof EntryFullException)) {
        List.copyOf(ended.subList(endedBefore, ended.size())).forEach(this::find);
      }
      throw e;
    }
  }

  /**
   * Queues a notification for subscribers. It is discarded if the enclosing {@link #atomically}
   * call is rolled back.
   */
  public void addNotice(Notice notice) {
    addNotice(notices.size(), notice);
  }

  /** Inserts a notification at a queue index that {@link #noticeCount} returned earlier. */
  public void addNotice(int position, Notice notice) {
    notices.add(position, notice);
    meter().store(OVERHEAD_BYTES + notice.bytes());
  }

  /** Returns the queue index that the next notification will have. */
  public int noticeCount() {
    return notices.size();
  }

  /**
   * Removes and returns the queued notifications. Do not call this method within {@link
   * #atomically}.
   */
  public List<Notice> takeNotices() {
    List<Notice> taken = List.copyOf(notices);
    notices.clear();
    return taken;
  }

  /**
   * Returns the object with this key, whatever its type, or null if there is none. Reads one or two
   * rows.
   */
  public @Nullable StoredObject find(Key key) {
    byte[] row = key.isStorable() ? rows.get(Layout.object(key)) : null;
    return row == null ? null : live(key, row);
  }

  /** Returns whether there is an object with this key. */
  public boolean has(Key key) {
    return meter().discarding(() -> find(key) != null);
  }

  /** Decodes an object's row. If the object has expired, deletes it and returns null. */
  public @Nullable StoredObject live(Key key, byte[] row) {
    StoredObject found = row == lastRow ? last : StoredObject.decode(key, row);
    if (!Objects.requireNonNull(found).isExpiredAt(rows.millis())) {
      return found;
    }
    ended.add(key);
    addNotice(Notice.Changed.expired(key));
    replace(found, null);
    return null;
  }

  /**
   * Returns the object with this key, or null if there is none.
   *
   * @throws WrongTypeException if the object is not of the given type
   */
  public @Nullable StoredObject find(Key key, ObjectType kind) {
    StoredObject found = find(key);
    if (found != null && found.kind() != kind) {
      throw new WrongTypeException(found.kind());
    }
    return found;
  }

  /**
   * Returns the bytes of a plain value, or null if the key does not exist.
   *
   * @throws WrongTypeException if the object is not a plain value
   */
  public byte @Nullable [] value(Key key) {
    StoredObject found = find(key, ObjectType.VALUE);
    return found == null ? null : found.value().bytes();
  }

  /**
   * Sets a plain value, replacing an existing object of any type.
   *
   * @param expiresAtMillis the expiry time in log time, or {@link #NEVER}. A time in the past
   *     deletes the key
   */
  public void setValue(Key key, byte[] value, long expiresAtMillis) {
    setValue(key, value, Version.DEFAULT_TYPE, "", expiresAtMillis);
  }

  /** Sets a value with its media type and encoding, both as in {@link StoredValue}. */
  public void setValue(Key key, byte[] bytes, String type, String encoding, long expiresAtMillis) {
    long mark = meter().mark();
    StoredValue value = changed(bytes, type, encoding);
    replace(
        find(key),
        new StoredObject(key, ObjectType.VALUE, value, expiresAtMillis, 0, 0, bytes.length));
    meter().discardSince(mark);
  }

  /**
   * Replaces the bytes of a value, and keeps its expiry and content type. Creates the value if the
   * key does not exist.
   *
   * @throws WrongTypeException if the object is not a plain value
   */
  public void changeValue(Key key, byte[] bytes) {
    StoredObject found = find(key, ObjectType.VALUE);
    if (found == null) {
      setValue(key, bytes, NEVER);
    } else {
      StoredValue old = found.value();
      setValue(key, bytes, old.contentType(), old.contentEncoding(), found.expiresAtMillis());
    }
  }

  /** Deletes an object of any type. Only a few rows change, however large the object is. */
  public boolean delete(Key key) {
    long mark = meter().mark();
    StoredObject found = find(key);
    if (found != null) {
      replace(found, null);
    }
    meter().discardSince(mark);
    return found != null;
  }

  /**
   * Sets an object's expiry time.
   *
   * @param millis the expiry time in log time. A time in the past deletes the object, and {@link
   *     #NEVER} removes its TTL
   * @return false if the object does not exist
   */
  public boolean expireAt(Key key, long millis) {
    StoredObject found = find(key);
    if (found != null) {
      replace(found, with(found, key, found.generation(), millis));
    }
    return found != null;
  }

  /**
   * Renames an object in constant time, replacing any object at the target key.
   *
   * @return false if the source object does not exist
   */
  public boolean rename(Key from, Key to) {
    StoredObject found = find(from);
    if (found != null && !from.equals(to)) {
      StoredObject replaced = find(to);
      put(found, null);
      replace(replaced, with(found, to, found.generation(), found.expiresAtMillis()));
    }
    return found != null;
  }

  /**
   * Copies an object with its fields and expiry, replacing any object at the target key. The cost
   * grows with the number of fields.
   *
   * @return false if the source object does not exist
   */
  public boolean copy(Key from, Key to) {
    StoredObject found = find(from);
    if (found == null || from.equals(to)) {
      return found != null;
    }
    long generation = found.kind() == ObjectType.VALUE ? 0 : rows.nextChange();
    for (byte[] prefix : generation == 0 ? NO_ROWS : Layout.OF_GENERATIONS) {
      for (Rows.Row row :
          meter().discardingEach(Scan.of(rows, Layout.numbered(prefix, found.generation())))) {
        rows.put(Layout.numbered(prefix, generation, Layout.restOf(row.name())), row.value());
      }
    }
    replace(find(to), with(found, to, generation, found.expiresAtMillis()));
    return true;
  }

  /**
   * Returns a view of the fields of an object, which need not exist yet.
   *
   * @throws WrongTypeException if the object is not of the given type
   */
  public Fields fields(Key key, ObjectType kind) {
    requireType(key, kind);
    return kind == ObjectType.SORTED_SET
        ? new StoredSortedSet(this, key)
        : new Fields(this, key, kind);
  }

  /**
   * Returns a view of a sorted set, which need not exist yet.
   *
   * @throws WrongTypeException if the key holds another type
   */
  public StoredSortedSet sortedSet(Key key) {
    return (StoredSortedSet) fields(key, ObjectType.SORTED_SET);
  }

  /**
   * Returns a view of a list, which need not exist yet.
   *
   * @throws WrongTypeException if the key holds another type
   */
  public StoredList list(Key key) {
    requireType(key, ObjectType.LIST);
    return new StoredList(this, key);
  }

  /**
   * Returns a view of a stream, which need not exist yet.
   *
   * @throws WrongTypeException if the key holds another type
   */
  public StreamEntries stream(Key key) {
    requireType(key, ObjectType.STREAM);
    return new StreamEntries(this, key);
  }

  /** Like {@link #fields}, but also for a list or a stream. */
  public StoredCollection parts(Key key, ObjectType kind) {
    return switch (kind) {
      case LIST -> list(key);
      case STREAM -> stream(key);
      default -> fields(key, kind);
    };
  }

  private void requireType(Key key, ObjectType kind) {
    long mark = meter().mark();
    find(key, kind);
    meter().discardSince(mark);
  }

  public Bucket bucket(String name) {
    return new Bucket(this, name);
  }

  /** Creates a value with a new change id and the log entry's wall-clock time. */
  StoredValue changed(byte[] bytes, String contentType, String contentEncoding) {
    long change = rows.nextChange();
    return new StoredValue(
        bytes, contentType, contentEncoding, change, rows.lastDot(), time().wallMillis());
  }

  StoredValue changed(byte[] bytes) {
    return changed(bytes, Version.DEFAULT_TYPE, "");
  }

  /**
   * Gives the value or field that was just written the dot and modification time that it had in a
   * backup. When a field is restored, its enclosing map, set or list keeps its new dot, because a
   * partly restored object is a state that no client has seen before.
   */
  public void restoreVersion(Key key, Dot dot, long millis) {
    StoredObject object = find(key.object());
    if (object == null) {
      return; // The object has already expired.
    }
    if (!key.isPart()) {
      StoredValue value = object.value().restoredAs(dot, millis);
      long expires = object.expiresAtMillis();
      put(object, new StoredObject(key, ObjectType.VALUE, value, expires, 0, 0, object.bytes()));
      return;
    }
    byte[] row =
        object.kind() == ObjectType.LIST
            ? StoredList.row(object, ByteBuffer.wrap(key.part()).getLong())
            : Fields.rowName(object, key.part());
    byte[] part = rows.get(row);
    if (part != null) { // The row is null for a stream's metadata, which has no row of its own.
      rows.put(row, Fields.rowValue(key.part(), StoredValue.decode(part).restoredAs(dot, millis)));
    }
  }

  private StoredObject with(StoredObject object, Key key, long generation, long expiresAtMillis) {
    StoredValue old = object.value();
    return new StoredObject(
        key,
        object.kind(),
        changed(old.bytes(), old.contentType(), old.contentEncoding()),
        expiresAtMillis,
        generation,
        object.count(),
        object.bytes());
  }

  /**
   * Replaces one object with another, and schedules the cleanup of fields that no longer belong to
   * an object.
   *
   * @param before the old object, or null if the key is new
   * @param after the new object, or null to delete the key. The key is also deleted if the new
   *     object has expired or lost its last field
   */
  void replace(@Nullable StoredObject before, @Nullable StoredObject after) {
    boolean isGone =
        after == null
            || after.isExpiredAt(rows.millis())
            || after.kind().isDeletedWhenEmpty() && after.count() == 0;
    StoredObject next = isGone ? null : after;
    if (before != null && (next == null || next.generation() != before.generation())) {
      boolean isSame = after != null && after.generation() == before.generation();
      if (Objects.requireNonNull((isSame ? after : before)).rows() > 0) {
        rows.put(Layout.numbered(Layout.ORPHANED, before.generation()), NOTHING);
      }
    }
    if (before != null || next != null) {
      put(before, next);
    }
  }

  /** Like {@link #replace}, but does not wake the clients that are blocked on the key. */
  void replaceWithoutWaking(StoredObject before, StoredObject after) {
    boolean wasChanged = changed.contains(after.key());
    replace(before, after);
    if (!wasChanged) {
      changed.remove(after.key());
    }
  }

  /**
   * Writes or deletes an object's row, and updates the expiry index, the bucket size and the change
   * index.
   */
  private void put(@Nullable StoredObject before, @Nullable StoredObject after) {
    byte[] row = index(before, after);
    // The transaction declares the row to the meter, so its allocation must not count as well.
    lastRow = after == null ? null : meter().discarding(after::encode);
    last = after;
    rows.put(row, lastRow);
  }

  /** Updates the rows that are derived from an object, and returns the name of its own row. */
  byte[] index(@Nullable StoredObject before, @Nullable StoredObject after) {
    Key key = before == null ? Objects.requireNonNull(after).key() : before.key();
    if (!key.isStorable()) {
      throw new UnstorableKeyException(key);
    }
    byte[] row = Layout.object(key);
    long endedBefore = before == null ? NEVER : before.expiresAtMillis();
    long ends = after == null ? NEVER : after.expiresAtMillis();
    if (endedBefore != ends) {
      if (endedBefore != NEVER) {
        rows.put(Layout.expiryRow(endedBefore, row), null);
      }
      if (ends != NEVER) {
        rows.put(Layout.expiryRow(ends, row), NOTHING);
      }
    }
    long keys = (after == null ? 0 : 1) - (before == null ? 0 : 1);
    long bytes = (after == null ? 0 : after.bytes()) - (before == null ? 0 : before.bytes());
    long expiring = (ends == NEVER ? 0 : 1) - (endedBefore == NEVER ? 0 : 1);
    long members = (after == null ? 0 : after.rows()) - (before == null ? 0 : before.rows());
    if (keys != 0 || bytes != 0 || expiring != 0 || members != 0) {
      byte[] name = Layout.size(key.bucket());
      BucketSize next =
          BucketSize.decode(rows.get(name)).plus(new BucketSize(keys, bytes, expiring, members));
      rows.put(name, next.keys() == 0 ? null : next.encode());
    }
    if (after != null) {
      if (changed.add(after.key())) {
        meter().store(OVERHEAD_BYTES); // Its name is no longer than those of its rows.
      }
    } else if (Objects.requireNonNull(before).kind() == ObjectType.STREAM) {
      changed.add(key);
      deletedStreams.add(key);
    }
    ChangeIndex.note(rows, key, before, after);
    return row;
  }
}
