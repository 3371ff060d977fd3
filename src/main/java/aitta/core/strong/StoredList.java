package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.row.Layout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A list whose elements are indexed from 0. The object is created with its first element and
 * deleted with its last. Unless stated otherwise, a call reads and writes only a few rows,
 * regardless of the list's length.
 *
 * <p>Each element is stored in a row that is named by a 64-bit number, its <em>position</em>.
 * Positions are contiguous, and the object stores the position of the first element. No call
 * therefore has to search for the head or tail, which would scan the deleted rows of all elements
 * popped earlier.
 */
public final class StoredList extends StoredCollection {
  /**
   * The number that names the row of a new list's first element. It leaves room for 2^62 elements
   * on either side.
   */
  private static final long START = 1L << 62;

  /**
   * During a restore, elements may arrive out of order, but at most this far beyond the end of the
   * list.
   */
  private static final long MAX_AHEAD = 100_000;

  private static final byte[] NOTHING = new byte[0];

  StoredList(ObjectStore store, Key key) {
    super(store, key, ObjectType.LIST);
  }

  public byte @Nullable [] get(long index) {
    StoredObject object = object();
    return object == null || index < 0 || index >= object.count() ? null : get(object, index);
  }

  private byte[] get(StoredObject object, long index) {
    return StoredValue.decode(Objects.requireNonNull(store.rows().get(row(object, index)))).bytes();
  }

  public void addFirst(byte[] element) {
    add(element, true);
  }

  public void addLast(byte[] element) {
    add(element, false);
  }

  /** Adds an element before the first one, or after the last one. */
  public void add(byte[] element, boolean isFirst) {
    long mark = store.meter().mark();
    StoredObject object = object();
    long first = object == null ? START : first(object) - (isFirst ? 1 : 0);
    StoredValue added = store.changed(element);
    StoredObject owner = orNew(object, added);
    store.rows().put(rowAt(owner, isFirst ? first : first + owner.count()), added.encode());
    change(object, owner, first, owner.count() + 1, element.length);
    store.meter().discardSince(mark);
  }

  /** Replaces the element at an index, which must be within bounds. */
  public void set(long index, byte[] element) {
    StoredObject object = existing();
    int before = Objects.requireNonNull(get(index)).length;
    put(object, index, element);
    change(object, object, first(object), object.count(), element.length - before);
  }

  private void put(StoredObject object, long index, byte[] element) {
    StoredValue value = store.changed(element);
    store.rows().put(row(object, index), value.encode());
  }

  /**
   * Restores an element from a backup. Elements may arrive out of order, so any gap before the
   * index is filled with empty placeholders.
   *
   * @param name the index, encoded as by {@link #indexOf}
   */
  public void restore(byte[] name, byte[] element) {
    long index = ByteBuffer.wrap(name).getLong();
    while (count() <= index) {
      addLast(NOTHING);
    }
    set(index, element);
  }

  /**
   * Returns whether an encoded index is too far beyond the end of the list to be {@link #restore
   * restored}.
   */
  public boolean isTooShortFor(byte[] name) {
    return ByteBuffer.wrap(name).getLong() > count() + MAX_AHEAD;
  }

  /**
   * Returns the element at an index that is encoded as 8 bytes, or null if there is no such
   * element.
   */
  @Override
  public @Nullable StoredValue find(byte[] name) {
    StoredObject object = object();
    long index = name.length == Long.BYTES ? ByteBuffer.wrap(name).getLong() : -1;
    return object == null || index < 0 || index >= object.count()
        ? null
        : StoredValue.decode(Objects.requireNonNull(store.rows().get(row(object, index))));
  }

  /**
   * Returns the elements in order, as fields whose names are their encoded indexes.
   *
   * @param from the inclusive lower bound on those names
   */
  @Override
  public Iterable<Field> from(byte[] from) {
    long count = count();
    long name = ByteBuffer.wrap(Arrays.copyOf(from, Long.BYTES)).getLong();
    if (Long.compareUnsigned(name, count) >= 0) {
      return List.of();
    }
    long first = from.length > Long.BYTES ? name + 1 : name;
    return () ->
        LongStream.range(first, count)
            .mapToObj(
                index -> new Field(encoded(index), Objects.requireNonNull(find(encoded(index)))))
            .iterator();
  }

  /**
   * Inserts an element, and shifts the elements on the shorter side to make room.
   *
   * @param index the new element's index, from 0 to the length of the list
   */
  public void insert(long index, byte[] element) {
    long count = count();
    if (index < count / 2) {
      addFirst(element);
      for (long i = 0; i < index; i++) {
        move(i + 1, i);
      }
    } else {
      addLast(element);
      for (long i = count; i > index; i--) {
        move(i - 1, i);
      }
    }
    put(existing(), index, element);
  }

  private void move(long from, long to) {
    long mark = store.meter().mark();
    StoredObject object = existing();
    store.rows().put(row(object, to), store.rows().get(row(object, from)));
    store.meter().discardSince(mark);
  }

  public byte @Nullable [] removeFirst() {
    StoredObject object = object();
    return object == null ? null : removeEnd(object, 0, first(object) + 1);
  }

  public byte @Nullable [] removeLast() {
    StoredObject object = object();
    return object == null ? null : removeEnd(object, object.count() - 1, first(object));
  }

  private byte[] removeEnd(StoredObject object, long index, long first) {
    byte[] element = get(object, index);
    store.rows().put(row(object, index), null);
    change(object, object, first, object.count() - 1, -element.length);
    return element;
  }

  /**
   * Removes the elements at the given indexes, and closes the gaps from the side on which fewer
   * elements have to move.
   */
  public void remove(SortedSet<Long> indexes) {
    if (indexes.isEmpty()) {
      return;
    }
    StoredObject object = existing();
    long bytes = 0;
    for (long index : indexes) {
      bytes += store.meter().discarding(() -> Objects.requireNonNull(get(index)).length);
    }
    long count = object.count();
    // Fewer elements move if the tail is shifted.
    boolean fromEnd = count - 1 - indexes.first() < indexes.last();
    long step = fromEnd ? 1 : -1;
    long to = fromEnd ? indexes.first() : indexes.last();
    for (long from = to; from >= 0 && from < count; from += step) {
      if (!indexes.contains(from)) {
        move(from, to);
        to += step;
      }
    }
    for (; to >= 0 && to < count; to += step) {
      store.rows().put(row(object, to), null);
    }
    long first = first(object) + (fromEnd ? 0 : indexes.size());
    change(object, object, first, count - indexes.size(), -bytes);
  }

  /**
   * Trims the list to a range of indexes. The cost is the smaller of the number of elements removed
   * and the number kept.
   *
   * @param to the exclusive upper bound
   */
  public void trim(long from, long to) {
    StoredObject object = object();
    if (object == null || from >= to) {
      store.delete(key);
      return;
    }
    long mark = store.meter().mark();
    if (to - from >= object.count() / 2) {
      for (long left = object.count() - to; left > 0; left--) {
        removeLast();
        store.meter().discardSince(mark);
      }
      for (long left = from; left > 0; left--) {
        removeFirst();
        store.meter().discardSince(mark);
      }
      return;
    }
    store.delete(key); // A later log entry cleans up the old rows.
    for (long index = from; index < to; index++) {
      addLast(get(object, index));
      store.meter().discardSince(mark);
    }
    store.expireAt(key, object.expiresAtMillis());
  }

  private void change(
      @Nullable StoredObject before, StoredObject owner, long first, long count, long more) {
    StoredValue head = store.changed(encoded(first));
    store.replace(before, owner.changed(head, count - owner.count(), more));
  }

  private static long first(StoredObject list) {
    return ByteBuffer.wrap(list.value().bytes()).getLong();
  }

  static byte[] row(StoredObject list, long index) {
    return rowAt(list, first(list) + index);
  }

  private static byte[] rowAt(StoredObject list, long position) {
    return Layout.numbered(Layout.FIELDS, list.generation(), encoded(position));
  }

  /**
   * Converts the number that names an element's row into the element's index in the list. Both are
   * encoded as 8 bytes.
   */
  static byte[] indexOf(StoredObject list, byte[] position) {
    return encoded(ByteBuffer.wrap(position).getLong() - first(list));
  }

  private static byte[] encoded(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }
}
