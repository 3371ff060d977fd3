package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.row.Layout;
import aitta.core.version.Version;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.LongStream;

/**
 * Elements of a list, at places from 0 on. The object begins with its first element and ends with
 * its last. Unless said otherwise, a call costs a few rows, however many elements there are.
 *
 * <p>Each element has a row for its position. Positions have no gaps, and the object knows the
 * first: so no call searches for an end, which would pass all that was taken from a queue before.
 */
public final class StoredList {
  /** Position of the first element ever: there is room for 2^62 on both sides. */
  private static final long START = 1L << 62;

  /** Elements of a saved list that may come before one that belongs in front of them. */
  private static final long MAX_AHEAD = 100_000;

  private static final byte[] NOTHING = new byte[0];

  private final ObjectStore store;
  private final Key key;

  StoredList(ObjectStore store, Key key) {
    this.store = store;
    this.key = key;
  }

  /** The object as it is now; null if there are no elements. */
  public StoredObject object() {
    return store.find(key, ObjectType.LIST);
  }

  public long count() {
    StoredObject object = object();
    return object == null ? 0 : object.count();
  }

  /** Returns an element; null if there are fewer. */
  public byte[] get(long place) {
    StoredObject object = object();
    return object == null || place < 0 || place >= object.count() ? null : get(object, place);
  }

  private byte[] get(StoredObject object, long place) {
    return StoredValue.decode(store.rows().get(row(object, place))).bytes();
  }

  public void addFirst(byte[] element) {
    StoredObject object = object();
    long first = object == null ? START : first(object) - 1;
    add(object, first, first, element);
  }

  public void addLast(byte[] element) {
    StoredObject object = object();
    long first = object == null ? START : first(object);
    add(object, first, first + count(), element);
  }

  private void add(StoredObject object, long first, long position, byte[] element) {
    StoredValue added = store.changed(element, Version.DEFAULT_TYPE, "");
    StoredObject owner =
        object != null
            ? object
            : new StoredObject(key, ObjectType.LIST, added, 0, added.change(), 0, 0);
    store.rows().put(rowAt(owner, position), added.encode());
    change(object, owner, first, owner.count() + 1, element.length);
  }

  /** Replaces an element that is there. */
  public void set(long place, byte[] element) {
    StoredObject object = object();
    int before = get(place).length;
    put(object, place, element);
    change(object, object, first(object), object.count(), element.length - before);
  }

  private void put(StoredObject object, long place, byte[] element) {
    StoredValue value = store.changed(element, Version.DEFAULT_TYPE, "");
    store.rows().put(row(object, place), value.encode());
  }

  /**
   * Sets an element that may come before others that belong in front of it: until then, empty ones
   * have their places.
   *
   * @param name of the place, as {@link #placeOf} has it
   */
  public void restore(byte[] name, byte[] element) {
    long place = ByteBuffer.wrap(name).getLong();
    while (count() <= place) {
      addLast(NOTHING);
    }
    set(place, element);
  }

  /** Whether too much is missing before a place for an element to be {@link #restore restored}. */
  public boolean isTooShortFor(byte[] name) {
    return ByteBuffer.wrap(name).getLong() > count() + MAX_AHEAD;
  }

  /** Finds an element by the name of its place; null for none. */
  public StoredValue find(byte[] name) {
    StoredObject object = object();
    long place = name.length == Long.BYTES ? ByteBuffer.wrap(name).getLong() : -1;
    return object == null || place < 0 || place >= object.count()
        ? null
        : StoredValue.decode(store.rows().get(row(object, place)));
  }

  /**
   * Elements in their order, named by their places.
   *
   * @param from name of the first, or any text behind that of the one before
   */
  public Iterable<Field> parts(byte[] from) {
    StoredObject object = object();
    if (object == null) {
      return List.of();
    }
    long name = ByteBuffer.wrap(Arrays.copyOf(from, Long.BYTES)).getLong();
    long first = from.length > Long.BYTES ? name + 1 : name;
    return () ->
        LongStream.range(first, object.count())
            .mapToObj(place -> new Field(encoded(place), find(encoded(place))))
            .iterator();
  }

  /**
   * Puts an element between others, and moves those on the shorter side.
   *
   * @param place that it will have, up to their number
   */
  public void insert(long place, byte[] element) {
    long count = count();
    if (place < count / 2) {
      addFirst(element);
      for (long i = 0; i < place; i++) {
        move(i + 1, i);
      }
    } else {
      addLast(element);
      for (long i = count; i > place; i--) {
        move(i - 1, i);
      }
    }
    put(object(), place, element);
  }

  private void move(long from, long to) {
    StoredObject object = object();
    store.rows().put(row(object, to), store.rows().get(row(object, from)));
  }

  /** Removes and returns the first element; null if there is none. */
  public byte[] removeFirst() {
    StoredObject object = object();
    return object == null ? null : removeEnd(object, 0, first(object) + 1);
  }

  /** Removes and returns the last element; null if there is none. */
  public byte[] removeLast() {
    StoredObject object = object();
    return object == null ? null : removeEnd(object, object.count() - 1, first(object));
  }

  private byte[] removeEnd(StoredObject object, long place, long first) {
    byte[] element = get(object, place);
    store.rows().put(row(object, place), null);
    change(object, object, first, object.count() - 1, -element.length);
    return element;
  }

  /** Removes the elements at some places, and moves those behind or before them: the fewer. */
  public void remove(SortedSet<Long> places) {
    if (places.isEmpty()) {
      return;
    }
    StoredObject object = object();
    long bytes = 0;
    for (long place : places) {
      bytes += get(place).length;
    }
    long count = object.count();
    boolean fromEnd = count - 1 - places.first() < places.last(); // fewer are behind
    long step = fromEnd ? 1 : -1;
    long to = fromEnd ? places.first() : places.last();
    for (long from = to; from >= 0 && from < count; from += step) {
      if (!places.contains(from)) {
        move(from, to);
        to += step;
      }
    }
    for (; to >= 0 && to < count; to += step) {
      store.rows().put(row(object, to), null);
    }
    long first = first(object) + (fromEnd ? 0 : places.size());
    change(object, object, first, count - places.size(), -bytes);
  }

  /**
   * Removes all elements but those from one place to another. Costs as many rows as are removed, or
   * as stay if these are fewer.
   *
   * @param to excluded
   */
  public void keep(long from, long to) {
    StoredObject object = object();
    if (object == null || from >= to) {
      store.delete(key);
      return;
    }
    if (to - from >= object.count() / 2) {
      for (long left = object.count() - to; left > 0; left--) {
        removeLast();
      }
      for (long left = from; left > 0; left--) {
        removeFirst();
      }
      return;
    }
    store.delete(key); // its rows are cleared by a later entry
    for (long place = from; place < to; place++) {
      addLast(get(object, place));
    }
    store.expireAt(key, object.expiresAtMillis());
  }

  private void change(StoredObject before, StoredObject owner, long first, long count, long more) {
    store.replace(
        before,
        new StoredObject(
            key,
            ObjectType.LIST,
            store.changed(encoded(first), Version.DEFAULT_TYPE, ""),
            owner.expiresAtMillis(),
            owner.generation(),
            count,
            owner.bytes() + more));
  }

  private static long first(StoredObject list) {
    return ByteBuffer.wrap(list.value().bytes()).getLong();
  }

  static byte[] row(StoredObject list, long place) {
    return rowAt(list, first(list) + place);
  }

  private static byte[] rowAt(StoredObject list, long position) {
    return Layout.numbered(Layout.FIELDS, list.generation(), encoded(position));
  }

  /** Names an element by its place, given the rest of its row's name. */
  static byte[] placeOf(StoredObject list, byte[] position) {
    return encoded(ByteBuffer.wrap(position).getLong() - first(list));
  }

  private static byte[] encoded(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }
}
