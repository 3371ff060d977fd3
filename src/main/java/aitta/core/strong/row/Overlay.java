package aitta.core.strong.row;

import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory layer of row changes on top of other rows, which it never modifies. Reads see the
 * changes. Not thread-safe.
 */
public final class Overlay implements Rows {
  static final byte[] DELETED = new byte[0]; // A sentinel that is compared by identity.

  private final Rows below;
  private final TreeMap<byte[], byte[]> changed = new TreeMap<>(Arrays::compareUnsigned);
  private final Gaps gaps = new Gaps();

  public Overlay(Rows below) {
    this.below = below;
  }

  /** Applies the row changes of a log entry to this overlay. */
  public void apply(EntryEffects effects) {
    effects.rows().forEach(row -> put(row.name(), row.value() == null ? DELETED : row.value()));
  }

  /**
   * Sets or deletes a row.
   *
   * @param value {@link #DELETED} to delete the row
   * @return the row's previous value in this overlay, or null if the row was unchanged
   */
  byte @Nullable [] put(byte[] row, byte[] value) {
    if (value != DELETED) {
      gaps.fill(row);
    }
    return changed.put(row, value);
  }

  /**
   * Rolls a row back to an earlier value.
   *
   * @param before the row's earlier value in this overlay, or null if the row was unchanged
   */
  void restore(byte[] row, byte @Nullable [] before) {
    gaps.clear();
    if (before == null) {
      changed.remove(row);
    } else {
      changed.put(row, before);
    }
  }

  /** Returns the changed rows, each with its value or {@link #DELETED}. */
  SortedMap<byte[], byte[]> changes() {
    return Collections.unmodifiableSortedMap(changed);
  }

  @Override
  public byte @Nullable [] get(byte[] row) {
    byte[] value = changed.get(row);
    if (value == null) {
      return below.get(row);
    }
    return value == DELETED ? null : value;
  }

  @Override
  public @Nullable Row first(byte[] from, byte[] to) {
    byte[] start = gaps.skip(from);
    Row found = null;
    boolean passedDeletes = false;
    while (Arrays.compareUnsigned(start, to) < 0) {
      Row other = below.first(start, to);
      Map.Entry<byte[], byte[]> own =
          changed
              .subMap(start, true, other == null ? to : other.name(), other != null)
              .firstEntry();
      if (own == null || own.getValue() != DELETED) {
        found = own == null ? other : new Row(own.getKey(), own.getValue());
        break;
      }
      passedDeletes = true;
      start = gaps.skip(Layout.next(own.getKey()));
    }
    if (passedDeletes) {
      gaps.add(from, found == null ? to : found.name());
    }
    return found;
  }

  @Override
  public @Nullable Row last(byte[] from, byte[] to) {
    byte[] end = gaps.skipBack(to);
    Row found = null;
    boolean passedDeletes = false;
    while (Arrays.compareUnsigned(from, end) < 0) {
      Row other = below.last(from, end);
      Map.Entry<byte[], byte[]> own =
          changed.subMap(other == null ? from : other.name(), true, end, false).lastEntry();
      if (own == null || own.getValue() != DELETED) {
        found = own == null ? other : new Row(own.getKey(), own.getValue());
        break;
      }
      passedDeletes = true;
      end = gaps.skipBack(own.getKey());
    }
    if (passedDeletes) {
      gaps.add(found == null ? from : Layout.next(found.name()), to);
    }
    return found;
  }

  /**
   * Caches the key ranges in which a search has found only deleted rows. Without this cache, each
   * pop from a queue would scan all rows that earlier pops have deleted in this overlay.
   */
  private static final class Gaps {
    private final TreeMap<byte[], byte[]> ends = new TreeMap<>(Arrays::compareUnsigned);

    /**
     * Returns the end of the known empty key range that contains {@code row}, or {@code row} itself
     * if there is no such range.
     */
    byte[] skip(byte[] row) {
      Map.Entry<byte[], byte[]> gap = ends.floorEntry(row);
      return gap != null && Arrays.compareUnsigned(row, gap.getValue()) < 0 ? gap.getValue() : row;
    }

    /**
     * Lowers an exclusive upper bound past a known empty key range that directly precedes it, if
     * there is one.
     */
    byte[] skipBack(byte[] row) {
      Map.Entry<byte[], byte[]> gap = ends.lowerEntry(row);
      return gap != null && Arrays.compareUnsigned(row, gap.getValue()) <= 0 ? gap.getKey() : row;
    }

    /** Records that no row exists with {@code from <= name < to}. */
    void add(byte[] from, byte[] to) {
      byte[] first = skipBack(from);
      byte[] end = skip(to);
      ends.subMap(first, true, end, true).clear();
      ends.put(first, end);
    }

    /**
     * Removes a row that was just written from the known empty key ranges, splitting the range that
     * contained it.
     */
    void fill(byte[] row) {
      byte[] end = skip(row);
      if (end != row) {
        ends.put(ends.floorKey(row), row);
        ends.merge(Layout.next(row), end, (other, ignored) -> other);
      }
    }

    void clear() {
      ends.clear();
    }
  }
}
