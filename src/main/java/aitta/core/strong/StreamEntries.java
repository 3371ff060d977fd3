package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.model.Key;
import aitta.core.strong.ConsumerGroups.Totals;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import aitta.core.version.Version;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Entries of a stream, in the order of their ids. Each has a row, so a call costs as many rows as
 * it changes, however many there are. The object begins with its first entry, and stays without
 * any, as it knows which ids there were.
 */
public final class StreamEntries {
  private final ObjectStore store;
  private final Key key;

  /**
   * An entry.
   *
   * @param fields names and values in turns
   */
  public record Entry(StreamId id, List<byte[]> fields) {
    static Entry of(Row row) {
      return new Entry(
          StreamId.of(Layout.restOf(row.name())), decode(StoredValue.decode(row.value()).bytes()));
    }

    /** Decodes fields from the value of a saved entry. */
    public static List<byte[]> decode(byte[] bytes) {
      Input in = new Input(bytes);
      List<byte[]> fields = new ArrayList<>();
      for (int left = in.getCount(1); left > 0; left--) {
        fields.add(in.getBytes());
      }
      return fields;
    }

    public static byte[] encode(List<byte[]> fields) {
      Output out = new Output((int) sizeOf(fields) + 5 * fields.size()).putVarint(fields.size());
      fields.forEach(out::putBytes);
      return out.toBytes();
    }

    private static long sizeOf(List<byte[]> fields) {
      return fields.stream().mapToLong(field -> field.length).sum();
    }

    /** Size of the fields with the id. */
    public long bytes() {
      return StreamId.BYTES + sizeOf(fields);
    }
  }

  StreamEntries(ObjectStore store, Key key) {
    this.store = store;
    this.key = key;
  }

  /** The object as it is now; null if there is none. */
  public StoredObject object() {
    return store.find(key, ObjectType.STREAM);
  }

  public long count() {
    StoredObject object = object();
    return object == null ? 0 : object.count();
  }

  /** What is known beside the entries; of a stream that is not there, that of an empty one. */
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

  /** Finds an entry, or returns null. */
  public Entry entry(StreamId id) {
    StoredValue found = find(id.bytes());
    return found == null ? null : new Entry(id, Entry.decode(found.bytes()));
  }

  /** Adds an entry, whose id is higher than {@link StreamHead#last}. */
  public void add(StreamId id, List<byte[]> fields) {
    StreamHead head = head();
    put(
        new Entry(id, fields),
        new StreamHead(count() == 0 ? id : head.first(), id, head.deleted(), head.added() + 1));
  }

  private void put(Entry entry, StreamHead head) {
    StoredObject object = object();
    StoredValue value = store.changed(Entry.encode(entry.fields()), Version.DEFAULT_TYPE, "");
    StoredObject owner = object == null ? begun(value) : object;
    store.rows().put(row(owner, entry.id()), value.encode());
    change(object, owner, head, 1, entry.bytes());
  }

  private StoredObject begun(StoredValue first) {
    return new StoredObject(key, ObjectType.STREAM, first, ObjectStore.NEVER, first.change(), 0, 0);
  }

  /** Changes what is known beside the entries; the first id stays. Begins a stream without any. */
  public void set(StreamId last, StreamId deleted, long added) {
    StoredObject object = object();
    StoredObject owner =
        object == null ? begun(store.changed(new byte[0], Version.DEFAULT_TYPE, "")) : object;
    change(object, owner, new StreamHead(head().first(), last, deleted, added), 0, 0);
  }

  /**
   * Sets a part of a saved stream. They may come in any order, and again.
   *
   * @param name id of an entry; empty for the {@link StreamHead}; or that of a {@link GroupRecord}
   * @param value as the row of that part has it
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

  /** Finds a part by its name; null for none. */
  public StoredValue find(byte[] name) {
    StoredObject object = object();
    if (object == null || name.length == 0) {
      return object == null ? null : object.value();
    }
    byte[] row = store.rows().get(Layout.numbered(Layout.FIELDS, object.generation(), name));
    return row == null ? null : StoredValue.decode(row);
  }

  /**
   * All parts in their order, the {@link StreamHead} first and the consumer groups last.
   *
   * @param from name of the first, or any text behind that of the one before
   */
  public Iterable<Field> parts(byte[] from) {
    StoredObject object = object();
    if (object == null) {
      return List.of();
    }
    byte[] all = Layout.numbered(Layout.FIELDS, object.generation());
    Iterable<Field> entries =
        new Scan<>(store.rows(), Layout.joined(all, from), Layout.behind(all), false, Field::of);
    Field head = new Field(from, object.value());
    return from.length > 0
        ? entries
        : () -> Stream.concat(Stream.of(head), stream(entries)).iterator();
  }

  private static Stream<Field> stream(Iterable<Field> fields) {
    return StreamSupport.stream(fields.spliterator(), false);
  }

  /** Deletes an entry. Returns false if there is none with this id. */
  public boolean remove(StreamId id) {
    StoredObject object = object();
    byte[] row = object == null ? null : store.rows().get(row(object, id));
    if (row == null) {
      return false;
    }
    StreamHead head = headOf(object);
    Entry entry = new Entry(id, Entry.decode(StoredValue.decode(row).bytes()));
    store.rows().put(row(object, id), null);
    StreamId first = id.equals(head.first()) ? firstBehind(object, id) : head.first();
    StreamId deleted = id.compareTo(head.deleted()) > 0 ? id : head.deleted();
    change(
        object,
        object,
        new StreamHead(first, head.last(), deleted, head.added()),
        -1,
        -entry.bytes());
    return true;
  }

  private StreamId firstBehind(StoredObject object, StreamId id) {
    Iterator<Entry> behind = scan(object, id.next(), StreamId.MAX, false).iterator();
    return object.count() > 1 && behind.hasNext() ? behind.next().id() : StreamId.ZERO;
  }

  /**
   * Deletes the first entries.
   *
   * @param kept number of entries that stay at least
   * @param before only entries with lower ids
   * @param most number of entries
   * @return number of those deleted
   */
  public long trim(long kept, StreamId before, long most) {
    StoredObject object = object();
    if (object == null || object.count() <= kept) {
      return 0;
    }
    StreamHead head = headOf(object);
    long left = Math.min(most, object.count() - kept);
    long removed = 0;
    long bytes = 0;
    StreamId first = StreamId.ZERO; // of those that stay
    for (Entry entry : scan(object, head.first(), StreamId.MAX, false)) {
      if (removed == left || entry.id().compareTo(before) >= 0) {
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
   * Entries with ids in a range.
   *
   * @param from included, as is {@code to}
   * @param reversed whether to begin with the last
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
      StoredObject before, StoredObject owner, StreamHead head, long entries, long bytes) {
    Totals groups = before == null ? Totals.NONE : Totals.of(before);
    store.replace(before, changed(owner, head, groups, entries, bytes));
  }

  /** Records a change of the consumer groups, whose rows have grown by {@code bytes}. */
  void changeGroups(Totals groups, long bytes) {
    StoredObject object = object();
    store.replaceWithoutWaking(object, changed(object, headOf(object), groups, 0, bytes));
  }

  private StoredObject changed(
      StoredObject owner, StreamHead head, Totals groups, long entries, long bytes) {
    return new StoredObject(
        key,
        ObjectType.STREAM,
        store.changed(Layout.joined(head.encode(), groups.encode()), Version.DEFAULT_TYPE, ""),
        owner.expiresAtMillis(),
        owner.generation(),
        owner.count() + entries,
        owner.bytes() + bytes);
  }

  private static byte[] row(StoredObject stream, StreamId id) {
    return Layout.numbered(Layout.FIELDS, stream.generation(), id.bytes());
  }
}
