package aitta.core.strong.row;

import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Changed rows, over others that stay as they are. Reads see the changes. For one thread. */
public final class Overlay implements Rows {
  static final byte[] DELETED = new byte[0]; // by identity

  private final Rows below;
  private final TreeMap<byte[], byte[]> changed = new TreeMap<>(Arrays::compareUnsigned);
  private final Gaps gaps = new Gaps();

  public Overlay(Rows below) {
    this.below = below;
  }

  /** Takes in what an entry does. */
  public void apply(EntryEffects effects) {
    effects.rows().forEach(row -> put(row.name(), row.value() == null ? DELETED : row.value()));
  }

  /**
   * Changes a row.
   *
   * @param value {@link #DELETED} to delete it
   * @return its earlier change; null for none
   */
  byte[] put(byte[] row, byte[] value) {
    if (value != DELETED) {
      gaps.fill(row);
    }
    return changed.put(row, value);
  }

  /**
   * Takes the last change of a row back.
   *
   * @param before the one before it; null for none
   */
  void restore(byte[] row, byte[] before) {
    gaps.clear();
    if (before == null) {
      changed.remove(row);
    } else {
      changed.put(row, before);
    }
  }

  /** Changed rows, each with its value or {@link #DELETED}. */
  SortedMap<byte[], byte[]> changes() {
    return Collections.unmodifiableSortedMap(changed);
  }

  @Override
  public byte[] get(byte[] row) {
    byte[] value = changed.get(row);
    if (value == null) {
      return below.get(row);
    }
    return value == DELETED ? null : value;
  }

  @Override
  public Row ceiling(byte[] row) {
    byte[] from = gaps.skip(row);
    for (boolean passed = false; ; passed = true) {
      Map.Entry<byte[], byte[]> own = changed.ceilingEntry(from);
      Row other = below.ceiling(from);
      boolean isOwn =
          own != null && (other == null || Arrays.compareUnsigned(own.getKey(), other.name()) <= 0);
      if (!isOwn || own.getValue() != DELETED) {
        Row found = isOwn ? new Row(own.getKey(), own.getValue()) : other;
        if (passed && found != null) {
          gaps.add(row, found.name());
        }
        return found;
      }
      from = Layout.next(own.getKey());
    }
  }

  @Override
  public Row lower(byte[] row) {
    byte[] to = gaps.skipBack(row);
    for (boolean passed = false; ; passed = true) {
      Map.Entry<byte[], byte[]> own = changed.lowerEntry(to);
      Row other = below.lower(to);
      boolean isOwn =
          own != null && (other == null || Arrays.compareUnsigned(own.getKey(), other.name()) >= 0);
      if (!isOwn || own.getValue() != DELETED) {
        Row found = isOwn ? new Row(own.getKey(), own.getValue()) : other;
        if (passed && found != null) {
          gaps.add(Layout.next(found.name()), row);
        }
        return found;
      }
      to = own.getKey();
    }
  }

  /**
   * Parts of the order in which all rows are deleted, as somebody has looked through them. Who
   * takes rows from an end again and again would otherwise pass all that are gone each time.
   */
  private static final class Gaps {
    private final TreeMap<byte[], byte[]> ends = new TreeMap<>(Arrays::compareUnsigned);

    /** First row from this one on that may be there. */
    byte[] skip(byte[] row) {
      Map.Entry<byte[], byte[]> gap = ends.floorEntry(row);
      return gap != null && Arrays.compareUnsigned(row, gap.getValue()) < 0 ? gap.getValue() : row;
    }

    /** Row before which all rows lie that lie before this one. */
    byte[] skipBack(byte[] row) {
      Map.Entry<byte[], byte[]> gap = ends.lowerEntry(row);
      return gap != null && Arrays.compareUnsigned(row, gap.getValue()) <= 0 ? gap.getKey() : row;
    }

    /** Remembers that there is no row from one on, and before another one. */
    void add(byte[] from, byte[] to) {
      byte[] first = skipBack(from);
      byte[] end = skip(to);
      ends.subMap(first, true, end, true).clear();
      ends.put(first, end);
    }

    /** Notes that a row is there from now on. */
    void fill(byte[] row) {
      if (!ends.isEmpty() && skip(row) != row) {
        ends.remove(ends.floorKey(row));
      }
    }

    void clear() {
      ends.clear();
    }
  }
}
