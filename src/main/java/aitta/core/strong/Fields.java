package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.model.FieldNames;
import aitta.core.model.Key;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import aitta.core.version.Version;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The fields of a map, or the members of a set or {@link StoredSortedSet}, in the order of their
 * {@linkplain FieldNames sort keys}. The object is created by its first field and deleted with its
 * last. Unless stated otherwise, a call touches a few rows, regardless of the number of fields.
 */
public class Fields {

  private static final byte[] NOTHING = new byte[0];

  final ObjectStore store;
  private final Key key;
  private final ObjectType kind;

  /** A field with its value, which is empty in a set. */
  public record Field(byte[] name, StoredValue value) {
    static Field of(Row row) {
      Input in = new Input(row.value());
      StoredValue value = StoredValue.readFrom(in);
      return new Field(
          FieldNames.name(Layout.restOf(row.name()), in.getRaw(in.remaining())), value);
    }

    public byte[] sortKey() {
      return FieldNames.sortKey(name);
    }
  }

  Fields(ObjectStore store, Key key, ObjectType kind) {
    this.store = store;
    this.key = key;
    this.kind = kind;
  }

  /** The object as it is now; null if there are no fields. */
  public StoredObject object() {
    return store.find(key, kind);
  }

  public long count() {
    StoredObject object = object();
    return object == null ? 0 : object.count();
  }

  /** Finds a field; null for none. */
  public StoredValue find(byte[] name) {
    StoredObject object = object();
    return object == null ? null : find(object, name);
  }

  private StoredValue find(StoredObject object, byte[] name) {
    byte[] row = store.rows().get(rowName(object, name));
    return row == null ? null : StoredValue.decode(row);
  }

  /** Returns the field with a sort key, or null. */
  public Field withSortKey(byte[] sortKey) {
    StoredObject object = object();
    if (object == null) {
      return null;
    }
    byte[] name = Layout.numbered(Layout.FIELDS, object.generation(), sortKey);
    byte[] row = store.rows().get(name);
    return row == null ? null : Field.of(new Row(name, row));
  }

  static byte[] rowName(StoredObject object, byte[] name) {
    return Layout.numbered(Layout.FIELDS, object.generation(), FieldNames.sortKey(name));
  }

  static byte[] rowValue(byte[] name, StoredValue value) {
    byte[] encoded = value.encode();
    return FieldNames.isLong(name) ? Layout.joined(encoded, FieldNames.suffix(name)) : encoded;
  }

  /** Returns the bytes of a field's value; null for none. */
  public byte[] get(byte[] name) {
    StoredValue found = find(name);
    return found == null ? null : found.bytes();
  }

  public boolean has(byte[] name) {
    return find(name) != null;
  }

  /** Adds a member without a value. Returns whether it is new; changes nothing if it is not. */
  public boolean add(byte[] name) {
    return !has(name) && put(name, NOTHING);
  }

  /** Sets a field and returns whether it is new. */
  public boolean put(byte[] name, byte[] value) {
    return put(name, value, Version.DEFAULT_TYPE, "");
  }

  /** Sets a field with its media type and encoding, both as in {@link StoredValue}. */
  public boolean put(byte[] name, byte[] bytes, String contentType, String contentEncoding) {
    StoredValue after = store.changed(bytes, contentType, contentEncoding);
    StoredObject object = object();
    StoredObject owner =
        object != null ? object : new StoredObject(key, kind, after, 0, after.change(), 0, 0);
    StoredValue before = object == null ? null : find(object, name);
    change(object, owner, name, before, after);
    return before == null;
  }

  /** Removes a field. Returns false if there was none. */
  public boolean remove(byte[] name) {
    StoredObject object = object();
    StoredValue before = object == null ? null : find(object, name);
    if (before != null) {
      change(object, object, name, before, null);
    }
    return before != null;
  }

  private void change(
      StoredObject object, StoredObject owner, byte[] name, StoredValue before, StoredValue after) {
    long generation = owner.generation();
    store.rows().put(rowName(owner, name), after == null ? null : rowValue(name, after));
    long count = owner.count() + (after == null ? 0 : 1) - (before == null ? 0 : 1);
    index(generation, name, before, after, count);
    long bytes = owner.bytes() + size(name, after) - size(name, before);
    StoredValue last =
        after != null ? after.without() : store.changed(NOTHING, Version.DEFAULT_TYPE, "");
    store.replace(
        object,
        new StoredObject(key, kind, last, owner.expiresAtMillis(), generation, count, bytes));
  }

  private static long size(byte[] name, StoredValue value) {
    return value == null ? 0 : name.length + value.bytes().length;
  }

  /**
   * Changes what else is stored for a field; a value is null where there is none.
   *
   * @param count of all fields afterwards
   */
  void index(long generation, byte[] name, StoredValue before, StoredValue after, long count) {}

  /** All fields in the order of their names. They may be changed while one goes through them. */
  public Iterable<Field> all() {
    return range(NOTHING, null, false);
  }

  /**
   * Returns the fields whose sort keys are in a range.
   *
   * @param from included
   * @param to excluded; null for the end
   * @param reversed whether to begin with the last
   */
  public Iterable<Field> range(byte[] from, byte[] to, boolean reversed) {
    StoredObject object = object();
    if (object == null) {
      return List.of();
    }
    byte[] all = Layout.numbered(Layout.FIELDS, object.generation());
    byte[] end = to == null ? Layout.behind(all) : Layout.joined(all, to);
    return new Scan<>(store.rows(), Layout.joined(all, from), end, reversed, Field::of);
  }

  /** Rows that a {@link #draw} reads, about. */
  public static final int ROWS_A_DRAW = RandomRow.COUNTED / 2;

  /** Draws a field, each about as likely as any other; null if there are none. */
  public Field draw(RandomGenerator random) {
    StoredObject object = object();
    return object == null
        ? null
        : Field.of(
            RandomRow.from(
                store.rows(),
                Layout.numbered(Layout.FIELDS, object.generation()),
                object.count(),
                random));
  }

  /** Lowest name behind this one: the begin of a range without it, or the end of one with it. */
  public static byte[] behind(byte[] name) {
    return Layout.next(name);
  }
}
