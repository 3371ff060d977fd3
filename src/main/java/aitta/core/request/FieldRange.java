package aitta.core.request;

/**
 * Selects the fields of an object that a read returns.
 *
 * @param from the inclusive lower bound, as a {@linkplain FieldOrder sort position}
 * @param to the exclusive upper bound; empty to read to the end
 * @param limit maximum number of fields in a page
 */
public record FieldRange(FieldOrder order, byte[] from, byte[] to, int limit) {
  /** The maximum number of fields in one page. */
  public static final int MAX_LIMIT = 10_000;

  /** A page is cut short once its fields reach this total size in bytes. */
  public static final int MAX_BYTES = 1 << 20;

  /** Returns a copy of this range with the given lower bound. */
  public FieldRange from(byte[] position) {
    return new FieldRange(order, position, to, limit);
  }
}
