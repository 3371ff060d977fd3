package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.strong.LongKeyMap.Entry;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Transaction;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Finds ranks in a large sorted set without reading all preceding members. The index divides the
 * set into consecutive segments and stores the number of members in each. With a million members, a
 * lookup reads about 2,000 rows.
 *
 * <p>A member's <em>position</em> is its {@linkplain StoredSortedSet#position key in the score
 * index}. Each segment starts at a position and extends to the start of the next segment. The first
 * segment starts at the empty byte string.
 */
final class RankIndex {
  /** Maximum number of members in a segment. A sorted set that was never larger has no segments. */
  static final int MAX_SEGMENT_SIZE = 1024;

  /** A shrinking sorted set drops its segments when it reaches this number of members. */
  static final int MIN_INDEXED_SIZE = MAX_SEGMENT_SIZE / 4;

  private static final byte[] START = {};

  private final LongKeyMap members;
  private final LongKeyMap segments;

  RankIndex(Transaction rows, long generation) {
    this.members = new LongKeyMap(rows, Layout.NUMBERS, generation);
    this.segments = new LongKeyMap(rows, Layout.COUNTS, generation);
  }

  /**
   * Updates the segment counts after a member was added.
   *
   * @param count the size of the sorted set, including the new member
   */
  void added(byte[] position, long count) {
    Entry segment = count <= MIN_INDEXED_SIZE ? null : segmentOf(position);
    if (segment == null) {
      if (count > MAX_SEGMENT_SIZE) {
        split(START, count);
      }
    } else if (size(segment) < MAX_SEGMENT_SIZE) {
      segment.setValue(encode(size(segment) + 1));
    } else {
      split(segment.key(), size(segment) + 1);
    }
  }

  /**
   * Updates the segment counts after a member was removed.
   *
   * @param count the size of the sorted set after the removal
   */
  void removed(byte[] position, long count) {
    if (count == MIN_INDEXED_SIZE) {
      segments.all().forEach(segment -> segments.remove(segment.key()));
    }
    Entry segment = count <= MIN_INDEXED_SIZE ? null : segmentOf(position);
    if (segment != null && size(segment) == 1 && segment.key().length > 0) {
      segments.remove(segment.key());
    } else if (segment != null) {
      segment.setValue(encode(size(segment) - 1));
    }
  }

  /** Counts the members that sort before the given key of the score index. */
  long before(byte[] position) {
    long rank = 0;
    Entry last = null;
    for (Entry segment : segments.range(START, Layout.next(position), false)) {
      rank += last == null ? 0 : size(last);
      last = segment;
    }
    for (Entry ignored : members.range(last == null ? START : last.key(), position, false)) {
      rank++;
    }
    return rank;
  }

  /**
   * Returns the score index key of the member with the given rank. The rank must be less than the
   * number of members.
   */
  byte[] at(long rank) {
    long left = rank;
    for (Entry segment : segments.all()) {
      if (left < size(segment)) {
        return position(segment.key(), left);
      }
      left -= size(segment);
    }
    return position(START, rank);
  }

  private @Nullable Entry segmentOf(byte[] position) {
    Iterator<Entry> before = segments.range(START, Layout.next(position), true).iterator();
    return before.hasNext() ? before.next() : null;
  }

  private void split(byte[] start, long size) {
    segments.put(start, encode(size / 2));
    segments.put(position(start, size / 2), encode(size - size / 2));
  }

  private byte[] position(byte[] from, long steps) {
    long left = steps;
    for (Entry member : members.range(from, null, false)) {
      if (left-- == 0) {
        return member.key();
      }
    }
    throw new IllegalStateException("a sorted set has fewer members than its rank index counts");
  }

  private static long size(Entry segment) {
    return new Input(segment.value()).getVarint();
  }

  private static byte[] encode(long size) {
    return new Output(4).putVarint(size).toBytes();
  }
}
