package aitta.core.feed;

import java.util.List;

/**
 * The subset of a bucket's ranges whose changes one client follows. Parts let several clients share
 * the change feed of a large bucket.
 *
 * @param number the number of this part, starting at 1
 * @param of the total number of parts
 */
public record FeedPart(int number, int of) {
  /**
   * The maximum number of ranges in one part. It bounds the size of a cursor, which holds a
   * position for each range.
   */
  public static final int MAX_RANGES = 256;

  public static final FeedPart WHOLE = new FeedPart(1, 1);

  public FeedPart {
    if (number < 1 || number > of) {
      throw new IllegalArgumentException(
          "the feed part must be from 1 to " + of + ", not " + number);
    }
  }

  /** Returns the minimum number of parts needed to follow a bucket that spans this many ranges. */
  public static int minimumParts(int ranges) {
    return (ranges + MAX_RANGES - 1) / MAX_RANGES;
  }

  /** Returns the ranges that belong to this part, given all ranges that the bucket uses. */
  public List<Integer> among(List<Integer> ranges) {
    long size = ranges.size();
    return ranges.subList((int) (size * (number - 1) / of), (int) (size * number / of));
  }

  @Override
  public String toString() {
    return number + "/" + of;
  }
}
