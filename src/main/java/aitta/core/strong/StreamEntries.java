package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.model.FieldNames;
import aitta.core.model.Key;
import aitta.core.strong.ConsumerGroups.Totals;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a stream, ordered by id. Each entry is one row, so the cost of a call depends only
 * on the number of entries that it changes. The stream is created by its first entry. It continues
 * to exist when empty, because it must remember its highest id.
 */
public final class StreamEntries extends StoredCollection {

  /**
   * One entry of a stream.
   *
   * @param fields alternating field names and values
   */
  public record Entry(StreamId id, List<byte[]> fields) {
    static Entry of(Row row) {
      return new Entry(
          StreamId.of(Layout.restOf(row.name())), decode(StoredValue.decode(row.stored()).bytes()));
    }

    /** Decodes an entry's stored value into alternating field names and values. */
    public static List<byte[]> decode(byte[] bytes) {
      Input in = new Input(bytes);
      return in.getList(1, in::getBytes);
    }

    public static byte[] encode(List<byte[]> fields) {
      Output out = new Output((int) sizeOf(fields) + 5 * fields.size()).putVarint(fields.size());
      fields.forEach(out::putBytes);
      return out.toBytes();
    }

    private static long sizeOf(List<byte[]> fields) {
      return fields.stream().mapToLong(field -> field.length).sum();
    }

    /** Returns the size of the entry's fields and id in bytes. */
    public long bytes() {
      return StreamId.BYTES + sizeOf(fields);
    }
  }

  StreamEntries(ObjectStore store, Key key) {
    super(store, key, ObjectType.STREAM);
  }

  /** Returns the stream's metadata. A stream that does not exist is treated as empty. */
  public StreamHead head() {
    StoredObject object = object();
    return object == null ? StreamHead.EMPTY : headOf(object);
  }

  private static StreamHead headOf(StoredObject object) {
    return StreamHead.decode(object.value().bytes());
  }

  public ConsumerGroups groups() {
    return new ConsumerGroups(store, this);
  }

  public @Nullable Entry entry(StreamId id) {
    StoredValue found = find(id.bytes());
    return found == null ? null : new Entry(id, Entry.decode(found.bytes()));
  }

  /** Appends an entry. Its id must be higher than {@link StreamHead#last}. */
  public void add(StreamId id, List<byte[]> fields) {
    StreamHead head = head();
    put(
        new Entry(id, fields),
        new StreamHead(count() == 0 ? id : head.first(), id, head.deleted(), head.added() + 1));
  }

  private void put(Entry entry, StreamHead head) {
    StoredObject object = object();
    StoredValue value = store.changed(Entry.encode(entry.fields()));
    StoredObject owner = orNew(object, value);
    store.rows().put(row(owner, entry.id()), value.encode());
    change(object, owner, head, 1, entry.bytes());
  }

  /**
   * Updates the stream's metadata, except for the first id. Creates an empty stream if none exists.
   */
  public void set(StreamId last, StreamId deleted, long added) {
    StoredObject object = object();
    StoredObject owner = object == null ? orNew(null, store.changed(new byte[0])) : object;
    change(object, owner, new StreamHead(head().first(), last, deleted, added), 0, 0);
  }

  /**
   * Restores one row of a stream from a backup. Rows may arrive in any order and more than once.
   *
   * @param name an entry id, the name of a {@link GroupRecord}, or empty for the {@link StreamHead}
   * @param value the row's stored value
   */
  public void restore(byte[] name, byte[] value) {
    if (GroupRecord.isNamedBy(name)) {
      groups().restore(GroupRecord.decode(name, value));
      return;
    }
    StreamHead head = head();
    if (name.length == 0) {
      StreamHead saved = StreamHead.decode(value);
      StreamId last = head.last().compareTo(saved.last()) > 0 ? head.last() : saved.last();
      set(last, saved.deleted(), Math.max(saved.added(), count()));
      return;
    }
    StreamId id = StreamId.of(name);
    remove(id);
    long count = count();
    put(
        new Entry(id, Entry.decode(value)),
        new StreamHead(
            count == 0 || id.compareTo(head.first()) < 0 ? id : head.first(),
            id.compareTo(head.last()) > 0 ? id : head.last(),
            head.deleted(),
            Math.max(head.added(), count + 1)));
  }

  /**
   * Returns the value of the named entry or consumer group row, or null if there is none. The empty
   * name denotes the stream's metadata.
   */
  @Override
  public @Nullable StoredValue find(byte[] name) {
    StoredObject object = object();
    if (object == null || name.length == 0) {
      return object == null ? null : object.value();
    }
    if (FieldNames.isLong(name)) {
      // Stream rows never have long names, and the database may reject a lookup of one.
      return null;
    }
    byte[] row = store.rows().get(Layout.numbered(Layout.FIELDS, object.generation(), name));
    return row == null ? null : StoredValue.decode(row);
  }

  /**
   * Returns the stream's rows in order: the {@link StreamHead}, the entries, and then the consumer
   * groups.
   *
   * @param from the inclusive lower bound on the row names
   */
  @Override
  public Iterable<Field> from(byte[] from) {
    StoredObject object = object();
    if (object == null) {
      return List.of();
    }
    Iterable<Field> entries = Fields.scan(store.rows(), object, from);
    Field head = new Field(from, object.value());
    return from.length > 0
        ? entries
        : () -> Stream.concat(Stream.of(head), stream(entries)).iterator();
  }

  private static Stream<Field> stream(Iterable<Field> fields) {
    return StreamSupport.stream(fields.spliterator(), false);
  }

  /** Deletes an entry. Returns false if no entry has this id. */
  public boolean remove(StreamId id) {
    return store.meter().discarding(() -> removeEntry(id));
  }

  private boolean removeEntry(StreamId id) {
    StoredObject object = object();
    byte[] row = object == null ? null : store.rows().get(row(object, id));
    if (object == null || row == null) {
      return false;
    }
    StreamHead head = headOf(object);
    Entry entry = new Entry(id, Entry.decode(StoredValue.decode(row).bytes()));
    store.rows().put(row(object, id), null);
    StreamId first = id.equals(head.first()) ? firstAfter(object, id) : head.first();
    StreamId deleted = id.compareTo(head.deleted()) > 0 ? id : head.deleted();
    change(
        object,
        object,
        new StreamHead(first, head.last(), deleted, head.added()),
        -1,
        -entry.bytes());
    return true;
  }

  private StreamId firstAfter(StoredObject object, StreamId id) {
    Iterator<Entry> behind = scan(object, id.next(), StreamId.MAX, false).iterator();
    return object.count() > 1 && behind.hasNext() ? behind.next().id() : StreamId.ZERO;
  }

  /**
   * Deletes the oldest entries.
   *
   * @param kept the minimum number of entries to keep
   * @param before only entries with lower ids are deleted; null for no such bound
   * @param most the maximum number of entries to delete
   * @return the number of entries deleted
   */
  public long trim(long kept, @Nullable StreamId before, long most) {
    StoredObject object = object();
    if (object == null || object.count() <= kept) {
      return 0;
    }
    StreamHead head = headOf(object);
    long left = Math.min(most, object.count() - kept);
    long removed = 0;
    long bytes = 0;
    StreamId first = StreamId.ZERO; // The id of the first entry that is kept.
    for (Entry entry :
        store.meter().discardingEach(scan(object, head.first(), StreamId.MAX, false))) {
      if (removed == left || before != null && entry.id().compareTo(before) >= 0) {
        first = entry.id();
        break;
      }
      store.rows().put(row(object, entry.id()), null);
      removed++;
      bytes += entry.bytes();
    }
    if (removed > 0) {
      StreamHead next = new StreamHead(first, head.last(), head.deleted(), head.added());
      change(object, object, next, -removed, -bytes);
    }
    return removed;
  }

  /**
   * Returns the entries with ids from {@code from} to {@code to}, both inclusive.
   *
   * @param reversed whether to iterate in descending order
   */
  public Iterable<Entry> range(StreamId from, StreamId to, boolean reversed) {
    StoredObject object = object();
    if (object == null || object.count() == 0) {
      return List.of();
    }
    StreamId first = headOf(object).first();
    return scan(object, from.compareTo(first) < 0 ? first : from, to, reversed);
  }

  private Iterable<Entry> scan(StoredObject object, StreamId from, StreamId to, boolean reversed) {
    return from.compareTo(to) > 0
        ? List.of()
        : new Scan<>(
            store.rows(), row(object, from), Layout.next(row(object, to)), reversed, Entry::of);
  }

  private void change(
      @Nullable StoredObject before,
      StoredObject owner,
      StreamHead head,
      long entries,
      long bytes) {
    Totals groups = before == null ? Totals.NONE : Totals.of(before);
    store.replace(before, changed(owner, head, groups, entries, bytes));
  }

  /** Records a change of the consumer groups, whose rows have grown by {@code bytes}. */
  void changeGroups(Totals groups, long bytes) {
    StoredObject object = existing();
    store.replaceWithoutWaking(object, changed(object, headOf(object), groups, 0, bytes));
  }

  private StoredObject changed(
      StoredObject owner, StreamHead head, Totals groups, long entries, long bytes) {
    byte[] value = Layout.joined(head.encode(), groups.encode());
    return owner.changed(store.changed(value), entries, bytes);
  }

  private static byte[] row(StoredObject stream, StreamId id) {
    return Layout.numbered(Layout.FIELDS, stream.generation(), id.bytes());
  }
}
