package aitta.core.quorum;

import java.util.Arrays;

/**
 * Fields of an object that are asked for.
 *
 * @param from lowest position, included, see {@link PartOrder}
 * @param to excluded; empty for the end
 * @param limit most fields in a page, deleted ones included
 */
public record PartRange(PartOrder order, byte[] from, byte[] to, int limit) {
  /** Most fields in a page. */
  public static final int MAX_LIMIT = 10_000;

  /** Size of the fields after which a page ends early. */
  public static final int MAX_BYTES = 1 << 20;

  /** For a question that names its rows. */
  public static final PartRange NONE = new PartRange(PartOrder.NAME, new byte[0], new byte[0], 1);

  /** Whether a position is in it. */
  public boolean has(byte[] position) {
    return Arrays.compareUnsigned(position, from) >= 0
        && (to.length == 0 || Arrays.compareUnsigned(position, to) < 0);
  }

  /** Copies the range without what is before a position. */
  public PartRange from(byte[] position) {
    return new PartRange(order, position, to, limit);
  }
}
