package aitta.server.persistence.state;

import static java.util.Arrays.compareUnsigned;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A bounded, immutable set of key ranges of one table that are known to contain no live row.
 *
 * <p>Writing a row splits the range that contains it in two, and deleting the row merges the halves
 * again. A burst of writes creates many "inner" ranges, which lie between two written rows. Inner
 * ranges have their own size limit, so that a burst cannot evict the other ranges, such as the
 * range of deleted rows before the head of a queue. Within each limit, the oldest range is evicted
 * first.
 */
final class EmptyRanges {
  static final EmptyRanges NONE = new EmptyRanges(List.of(), 0);

  /**
   * The maximum number of empty ranges that lie between two written rows. The same limit applies
   * separately to all other empty ranges.
   */
  static final int MAX_OF_EACH = 128;

  /** The range from {@code from}, inclusive, to {@code to}, exclusive. */
  private record Range(byte[] from, byte[] to, boolean cutAtFrom, boolean cutAtTo, long version) {
    boolean isInner() {
      return cutAtFrom && cutAtTo;
    }
  }

  // The ranges are sorted, and no two of them overlap or are adjacent.
  private final List<Range> ranges;
  private final long version;

  private EmptyRanges(List<Range> ranges, long version) {
    this.ranges = ranges;
    this.version = version;
  }

  /** Returns the lowest key that is greater than {@code row}. */
  static byte[] successor(byte[] row) {
    return Arrays.copyOf(row, row.length + 1);
  }

  /**
   * Returns the end of the empty range that contains {@code from}, or {@code from} itself if no
   * empty range contains it.
   */
  byte[] skipForward(byte[] from) {
    int index = firstAfter(from) - 1;
    return index >= 0 && compareUnsigned(from, ranges.get(index).to) < 0
        ? ranges.get(index).to
        : from;
  }

  /**
   * Returns the start of the empty range that covers the keys just below {@code to}, or {@code to}
   * itself if there is no such range.
   */
  byte[] skipBackward(byte[] to) {
    int index = firstAfter(to) - 1;
    return index >= 0 && compareUnsigned(to, ranges.get(index).to) <= 0
        ? ranges.get(index).from
        : to;
  }

  /** Returns the start of the first range after {@code key}, but at most {@code limit}. */
  byte[] nextStart(byte[] key, byte[] limit) {
    int index = firstAfter(key);
    return index < ranges.size() && compareUnsigned(ranges.get(index).from, limit) < 0
        ? ranges.get(index).from
        : limit;
  }

  /**
   * Returns the end of the last range that starts before {@code key}, but at least {@code limit}.
   */
  byte[] previousEnd(byte[] key, byte[] limit) {
    int index = firstAfter(key) - 1;
    if (index >= 0 && Arrays.equals(ranges.get(index).from, key)) {
      index--;
    }
    return index >= 0 && compareUnsigned(ranges.get(index).to, limit) > 0
        ? ranges.get(index).to
        : limit;
  }

  /** Adds an empty range, and merges it with overlapping and adjacent ranges. */
  EmptyRanges with(byte[] from, byte[] to) {
    if (compareUnsigned(from, to) >= 0) {
      return this;
    }
    int first = firstAfter(from);
    int end = firstAfter(to);
    Range added = new Range(from, to, false, false, version);
    Range left =
        first > 0 && compareUnsigned(from, ranges.get(first - 1).to) <= 0
            ? ranges.get(--first)
            : added;
    Range right =
        end > first && compareUnsigned(to, ranges.get(end - 1).to) < 0
            ? ranges.get(end - 1)
            : added;
    return replace(
        first, end, new Range(left.from, right.to, left.cutAtFrom, right.cutAtTo, version));
  }

  /** Returns the ranges that are still empty after {@code row} has been written. */
  EmptyRanges afterPut(byte[] row) {
    int index = firstAfter(row) - 1;
    if (index < 0 || compareUnsigned(row, ranges.get(index).to) >= 0) {
      return this;
    }
    Range cut = ranges.get(index);
    return replace(
        index,
        index + 1,
        new Range(cut.from, row, cut.cutAtFrom, true, version),
        new Range(successor(row), cut.to, true, cut.cutAtTo, version));
  }

  /**
   * Records that {@code row} was deleted. If it was the only key between two empty ranges, they are
   * merged.
   */
  EmptyRanges afterDelete(byte[] row) {
    int index = firstAfter(row);
    boolean separated =
        index > 0
            && index < ranges.size()
            && Arrays.equals(ranges.get(index - 1).to, row)
            && Arrays.equals(ranges.get(index).from, successor(row));
    return separated ? with(row, successor(row)) : this;
  }

  private EmptyRanges replace(int first, int end, Range... replacements) {
    List<Range> next = new ArrayList<>(ranges);
    List<Range> replaced = next.subList(first, end);
    replaced.clear();
    for (Range range : replacements) {
      if (compareUnsigned(range.from, range.to) < 0) {
        replaced.add(range);
      }
    }
    if (next.size() > MAX_OF_EACH) {
      evictOldest(next, true);
      evictOldest(next, false);
    }
    return new EmptyRanges(next, version + 1);
  }

  private static void evictOldest(List<Range> ranges, boolean inner) {
    int count = 0;
    int oldest = -1;
    for (int i = 0; i < ranges.size(); i++) {
      if (ranges.get(i).isInner() == inner) {
        count++;
        oldest = oldest < 0 || ranges.get(i).version < ranges.get(oldest).version ? i : oldest;
      }
    }
    if (count > MAX_OF_EACH) {
      ranges.remove(oldest);
    }
  }

  /** Returns the index of the first range that starts after {@code key}. */
  private int firstAfter(byte[] key) {
    int low = 0;
    int high = ranges.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (compareUnsigned(ranges.get(middle).from, key) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
