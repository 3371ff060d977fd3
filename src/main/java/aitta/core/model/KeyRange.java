package aitta.core.model;

/**
 * One of the Q equal-sized partitions of the hash ring. Dynamo, SOSP 2007, section 6.2, strategy 3.
 *
 * @param index the position of the range on the ring, from 0 to {@code count} − 1
 * @param count the total number of ranges (Q), a power of two from 16 to 65,536
 */
public record KeyRange(int index, int count) {
  public static final int MIN_COUNT = 16;
  public static final int MAX_COUNT = 65_536;

  public KeyRange {
    checkCount(count);
    if (index < 0 || index >= count) {
      throw new IllegalArgumentException(
          "the range index must be from 0 to " + (count - 1) + ", not " + index);
    }
  }

  /**
   * Validates the number of ranges of a ring.
   *
   * @throws IllegalArgumentException unless {@code count} is a power of two from 16 to 65,536
   */
  public static void checkCount(int count) {
    if (count < MIN_COUNT || count > MAX_COUNT || Integer.bitCount(count) != 1) {
      throw new IllegalArgumentException(
          "the number of ranges must be a power of two from 16 to 65536, not " + count);
    }
  }

  /**
   * Returns the index of the range that contains {@code token} on a ring of {@code count} ranges.
   */
  public static int indexOf(Token token, int count) {
    return (int) (token.high() >>> (64 - Integer.numberOfTrailingZeros(count)));
  }

  /** Returns the first token of this range. */
  public Token from() {
    return new Token((long) index << shift(), 0L);
  }

  /** Returns the last token of this range, inclusive. */
  public Token to() {
    return new Token(((long) index << shift()) | (-1L >>> bits()), -1L);
  }

  private int bits() {
    return Integer.numberOfTrailingZeros(count);
  }

  private int shift() {
    return 64 - bits();
  }
}
