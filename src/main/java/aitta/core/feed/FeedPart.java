package aitta.core.feed;

import java.util.List;

/**
 * The subset of a bucket's ranges whose changes one client follows. Splitting the change feed of a
 * large bucket into such parts lets several clients consume it in parallel.
 *
 * @param number the number of this part, starting at 1
 * @param of the total number of parts
 */
public record FeedPart(int number, int of) {
  /**
   * The maximum number of ranges that one client can follow with one cursor. It bounds the size of
   * a cursor, which holds a change number for each range.
   */
  public static final int MAX_RANGES = 256;

  public static final FeedPart WHOLE = new FeedPart(1, 1);

  public FeedPart {
    if (number < 1 || number > of) {
      throw new IllegalArgumentException(
          "the part number of a change feed must be from 1 to " + of + ", not " + number);
    }
  }

  /**
   * Returns the minimum number of parts into which a change feed over this many ranges must be
   * split, so that none exceeds {@link #MAX_RANGES}.
   */
  public static int minimumParts(int ranges) {
    return (ranges + MAX_RANGES - 1) / MAX_RANGES;
  }

  /**
   * Returns the ranges that this part of the change feed covers, given all ranges that the bucket
   * uses.
   */
  public List<Integer> among(List<Integer> ranges) {
    long size = ranges.size();
    return ranges.subList((int) (size * (number - 1) / of), (int) (size * number / of));
  }

  @Override
  public String toString() {
    return number + "/" + of;
  }
}
