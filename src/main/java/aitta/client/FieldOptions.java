package aitta.client;

import aitta.client.transport.HttpCall;
import aitta.client.transport.TargetBuilder;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import java.math.BigDecimal;
import java.util.Objects;

/**
 * Options for reading a page of fields from a strong bucket.
 *
 * @param kind of the object
 * @param order {@code highest} or {@code lowest} first, for a ranking; null for the byte order of
 *     the names
 * @param min lowest number wanted of a ranking; null for no bound
 * @param max highest number wanted of a ranking; null for no bound
 * @param cursor {@code next} of the page before; null for the first
 * @param limit fields in a page, 1 to 10,000
 */
public record FieldOptions(
    PartKind kind,
    String order,
    BigDecimal min,
    BigDecimal max,
    String cursor,
    int limit,
    ReadOptions read) {
  private static final int PAGE = 1000;

  /** Fields in the byte order of their names. */
  public static FieldOptions of(PartKind kind) {
    return new FieldOptions(kind, null, null, null, null, PAGE, ReadOptions.DEFAULT);
  }

  /** Members of a ranking, the highest number first. */
  public static FieldOptions highest(int limit) {
    return ranking("highest", limit);
  }

  /** Members of a ranking, the lowest number first. */
  public static FieldOptions lowest(int limit) {
    return ranking("lowest", limit);
  }

  private static FieldOptions ranking(String order, int limit) {
    return new FieldOptions(PartKind.RANKING, order, null, null, null, limit, ReadOptions.DEFAULT);
  }

  /** Leaves out members of a ranking whose number is lower or higher; null for no bound. */
  public FieldOptions between(BigDecimal lowest, BigDecimal highest) {
    return new FieldOptions(kind, order, lowest, highest, cursor, limit, read);
  }

  /**
   * Continues behind a page.
   *
   * @param page not the last: that has no {@code next}
   */
  public FieldOptions after(ReadResult.Fields page) {
    return after(Objects.requireNonNull(page.next(), "nothing is behind the last page"));
  }

  FieldOptions after(String next) {
    return new FieldOptions(kind, order, min, max, next, limit, read);
  }

  public FieldOptions limit(int fields) {
    return new FieldOptions(kind, order, min, max, cursor, fields, read);
  }

  public FieldOptions read(ReadOptions options) {
    return new FieldOptions(kind, order, min, max, cursor, limit, options);
  }

  HttpCall call(Key object) {
    TargetBuilder target =
        TargetBuilder.key(object)
            .then("/" + kind.label())
            .with("order", order)
            .with("min", text(min))
            .with("max", text(max))
            .with("cursor", cursor)
            .with("limit", limit);
    return HttpCall.read(ObjectRequests.read(target, read).toString())
        .on(object, false)
        .within(read.timeout());
  }

  private static String text(BigDecimal number) {
    return number == null ? null : number.toPlainString();
  }
}
