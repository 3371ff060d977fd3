package aitta.core.quorum;

/**
 * Fields of an object that are asked for.
 *
 * @param from lowest position, included, see {@link PartOrder}
 * @param to excluded; empty for the end
 * @param limit maximum number of fields in a page
 */
public record PartRange(PartOrder order, byte[] from, byte[] to, int limit) {
  /** Most fields in a page. */
  public static final int MAX_LIMIT = 10_000;

  /** Size of the fields after which a page ends early. */
  public static final int MAX_BYTES = 1 << 20;

  /** Copies the range without what is before a position. */
  public PartRange from(byte[] position) {
    return new PartRange(order, position, to, limit);
  }
}
