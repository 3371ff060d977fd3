package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.strong.row.EntryFullException;
import aitta.core.strong.row.Layout;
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
import java.util.Set;
import java.util.function.Supplier;

/**
 * Objects of strong buckets within one transaction. Whoever asks sees all changes made before.
 *
 * <p>What has ended by the time of the entry is deleted by whoever meets it, so also a read may
 * change something: its answer is true once the entry is decided.
 *
 * <p>Any call may throw {@link EntryFullException}, and then has done a part of its work: run
 * requests {@link #atomically}.
 */
public final class ObjectStore {
  /** Expiry of what does not end by itself. */
  public static final long NEVER = 0;

  private static final byte[] NOTHING = new byte[0];
  private static final List<byte[]> NO_ROWS = List.of();

  private final Transaction rows;
  private final List<Key> ended = new ArrayList<>();
  private List<Notice> notices = new ArrayList<>();
  private final Set<Key> changed = new LinkedHashSet<>(); // that blocked clients may wait for
  private final Set<Key> deletedStreams = new HashSet<>();
  private byte[] lastRow;
  private StoredObject last; // decoded from lastRow

  public ObjectStore(Transaction rows) {
    this.rows = rows;
  }

  public Transaction rows() {
    return rows;
  }

  /** Whether nothing has changed yet: whatever does not fit now never will. */
  public boolean isUnchanged() {
    return rows.isEmpty();
  }

  /** Number that rises with each change, also with those that are undone later. */
  public long changes() {
    return rows.lastChange();
  }

  /**
   * Objects that were made or changed since the last call: somebody may wait for that. Perhaps some
   * whose changes were undone.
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
   * Whether the clients blocked on a key may get a reply now: its object exists, or it was a stream
   * whose deletion must be reported to its consumers.
   */
  public boolean mayUnblock(Key key) {
    return find(key) != null || deletedStreams.contains(key);
  }

  /** Number of the last change of an object, which may be its delete; 0 if none is known. */
  public long lastChange(Key key) {
    if (!key.isStorable()) {
      return 0;
    }
    StoredObject found = find(key);
    return found == null ? ChangeIndex.deletion(rows, key) : found.change();
  }

  /** Last answers to clients that wait. */
  public BlockingReplies answers() {
    return new BlockingReplies(rows);
  }

  /** Last answers to changes that may come again. */
  public RetryReplies recent() {
    return new RetryReplies(rows);
  }

  /** Time of the entry, ms since 1970: what "now" means for all that is done here. */
  public long millis() {
    return rows.millis();
  }

  /**
   * Does all of some work, or, if it throws, nothing. Such work may lie within other such work.
   * What has ended stays deleted, since the failure may rest on that.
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

  /** Notes what others are to be told of, unless this work is undone. */
  public void note(Notice notice) {
    notices.add(notice);
  }

  /** Notes it before what was noted at a place, see {@link #noted}. */
  public void note(int place, Notice notice) {
    notices.add(place, notice);
  }

  /** Place of the next notice. */
  public int noted() {
    return notices.size();
  }

  /** Takes what was noted since the last time. Not within {@link #atomically}. */
  public List<Notice> takeNotices() {
    if (notices.isEmpty()) {
      return List.of();
    }
    List<Notice> taken = notices;
    notices = new ArrayList<>();
    return taken;
  }

  /** Finds an object of any kind; null for none. One or two rows are read. */
  public StoredObject find(Key key) {
    byte[] row = key.isStorable() ? rows.get(Layout.object(key)) : null;
    return row == null ? null : live(key, row);
  }

  /** Decodes an object; deletes it if it has ended, and returns null. */
  public StoredObject live(Key key, byte[] row) {
    StoredObject found = row == lastRow ? last : StoredObject.decode(key, row);
    if (!found.hasEndedBy(rows.millis())) {
      return found;
    }
    ended.add(key);
    notices.add(Notice.Changed.expired(key));
    replace(found, null);
    return null;
  }

  /**
   * Finds an object of one kind; null for none.
   *
   * @throws WrongTypeException if it is of another kind
   */
  public StoredObject find(Key key, ObjectType kind) {
    StoredObject found = find(key);
    if (found != null && found.kind() != kind) {
      throw new WrongTypeException(found.kind());
    }
    return found;
  }

  /**
   * Returns the bytes of a value; null if there is no object.
   *
   * @throws WrongTypeException if the object is no value
   */
  public byte[] value(Key key) {
    StoredObject found = find(key, ObjectType.VALUE);
    return found == null ? null : found.value().bytes();
  }

  /**
   * Sets a value, whatever was there before.
   *
   * @param expiresAtMillis ms since 1970, or {@link #NEVER}; if that has passed, there is no object
   *     afterwards
   */
  public void setValue(Key key, byte[] value, long expiresAtMillis) {
    setValue(key, value, Version.DEFAULT_TYPE, "", expiresAtMillis);
  }

  /** Sets a value with its media type and encoding, both as in {@link StoredValue}. */
  public void setValue(Key key, byte[] bytes, String type, String encoding, long expiresAtMillis) {
    StoredValue value = changed(bytes, type, encoding);
    replace(
        find(key),
        new StoredObject(key, ObjectType.VALUE, value, expiresAtMillis, 0, 0, bytes.length));
  }

  /**
   * Changes the bytes of a value, and keeps its expiry and type. Without an object makes one.
   *
   * @throws WrongTypeException if the object is no value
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

  /** Deletes an object of any kind, however large, by changing a few rows. */
  public boolean delete(Key key) {
    StoredObject found = find(key);
    if (found != null) {
      replace(found, null);
    }
    return found != null;
  }

  /**
   * Sets when an object ends.
   *
   * @param millis ms since 1970; a time that has passed deletes it; {@link #NEVER} lets it stay
   * @return false if there is no object
   */
  public boolean expireAt(Key key, long millis) {
    StoredObject found = find(key);
    if (found != null) {
      replace(found, with(found, key, found.generation(), millis));
    }
    return found != null;
  }

  /**
   * Gives an object another name, however large it is. Replaces what had that name.
   *
   * @return false if there is no object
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
   * Copies an object with its fields and its expiry, each field by itself. Replaces what was there.
   *
   * @return false if there is no object
   */
  public boolean copy(Key from, Key to) {
    StoredObject found = find(from);
    if (found == null || from.equals(to)) {
      return found != null;
    }
    long generation = found.kind() == ObjectType.VALUE ? 0 : rows.nextChange();
    for (byte[] prefix : generation == 0 ? NO_ROWS : Layout.OF_GENERATIONS) {
      for (Rows.Row row : Scan.of(rows, Layout.numbered(prefix, found.generation()))) {
        rows.put(Layout.numbered(prefix, generation, Layout.restOf(row.name())), row.value());
      }
    }
    replace(find(to), with(found, to, generation, found.expiresAtMillis()));
    return true;
  }

  /**
   * Opens the fields of an object, which need not exist yet.
   *
   * @throws WrongTypeException if it is of another kind
   */
  public Fields fields(Key key, ObjectType kind) {
    find(key, kind);
    return kind == ObjectType.SORTED_SET
        ? new StoredSortedSet(this, key)
        : new Fields(this, key, kind);
  }

  /** Opens a ranking, as {@link #fields}. */
  public StoredSortedSet sortedSet(Key key) {
    return (StoredSortedSet) fields(key, ObjectType.SORTED_SET);
  }

  /** Opens a list, as {@link #fields}. */
  public StoredList list(Key key) {
    find(key, ObjectType.LIST);
    return new StoredList(this, key);
  }

  /** Opens a stream, as {@link #fields}. */
  public StreamEntries stream(Key key) {
    find(key, ObjectType.STREAM);
    return new StreamEntries(this, key);
  }

  /** Opens a bucket. */
  public Bucket bucket(String name) {
    return new Bucket(this, name);
  }

  /** Makes a value by a change of now. */
  StoredValue changed(byte[] bytes, String contentType, String contentEncoding) {
    long change = rows.nextChange();
    return new StoredValue(
        bytes, contentType, contentEncoding, change, rows.lastDot(), rows.millis());
  }

  /**
   * Gives the value or part that was just written the dot and time that it had in a backup. An
   * object with parts keeps its own new dot, because it passes through states that no client saw.
   */
  public void restoreVersion(Key key, Dot dot, long millis) {
    StoredObject object = find(key.object());
    if (object == null) {
      return; // it has already expired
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
    if (part != null) { // the head of a stream has no row of its own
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
   * Puts an object in the place of another one, and lets the fields of that be cleared.
   *
   * @param before null for none
   * @param after null for none; there is none either if it has ended, or has lost its last field
   */
  void replace(StoredObject before, StoredObject after) {
    boolean isGone =
        after == null
            || after.hasEndedBy(rows.millis())
            || after.kind().endsEmpty() && after.count() == 0;
    StoredObject next = isGone ? null : after;
    if (before != null && (next == null || next.generation() != before.generation())) {
      boolean isSame = after != null && after.generation() == before.generation();
      if ((isSame ? after : before).rows() > 0) {
        rows.put(Layout.numbered(Layout.ENDED, before.generation()), NOTHING);
      }
    }
    if (before != null || next != null) {
      put(before, next);
    }
  }

  /** Like {@link #replace}, for a change that no blocked client is waiting for. */
  void replaceWithoutWaking(StoredObject before, StoredObject after) {
    boolean wasChanged = changed.contains(after.key());
    replace(before, after);
    if (!wasChanged) {
      changed.remove(after.key());
    }
  }

  /** Changes an object's row, and what the indexes say of it. */
  private void put(StoredObject before, StoredObject after) {
    Key key = before == null ? after.key() : before.key();
    if (!key.isStorable()) {
      throw new UnstorableKeyException(key);
    }
    byte[] row = Layout.object(key);
    long endedBefore = before == null ? NEVER : before.expiresAtMillis();
    long ends = after == null ? NEVER : after.expiresAtMillis();
    if (endedBefore != ends) {
      if (endedBefore != NEVER) {
        rows.put(Layout.end(endedBefore, row), null);
      }
      if (ends != NEVER) {
        rows.put(Layout.end(ends, row), NOTHING);
      }
    }
    long keys = (after == null ? 0 : 1) - (before == null ? 0 : 1);
    long bytes = (after == null ? 0 : after.bytes()) - (before == null ? 0 : before.bytes());
    long expiring = (ends == NEVER ? 0 : 1) - (endedBefore == NEVER ? 0 : 1);
    if (keys != 0 || bytes != 0 || expiring != 0) {
      byte[] name = Layout.size(key.bucket());
      BucketSize size = BucketSize.decode(rows.get(name));
      BucketSize next =
          new BucketSize(size.keys() + keys, size.bytes() + bytes, size.expiring() + expiring);
      rows.put(name, next.keys() == 0 ? null : next.encode());
    }
    if (after != null) {
      changed.add(after.key());
    } else if (before.kind() == ObjectType.STREAM) {
      changed.add(key);
      deletedStreams.add(key);
    }
    ChangeIndex.note(rows, key, before, after);
    lastRow = after == null ? null : after.encode();
    last = after;
    rows.put(row, lastRow);
  }
}
