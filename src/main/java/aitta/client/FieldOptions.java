package aitta.client;

import aitta.client.transport.HttpCall;
import aitta.client.transport.TargetBuilder;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import java.math.BigDecimal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Options for reading a page of fields from an object in a strong bucket.
 *
 * @param kind the kind of the object, such as a map or a sorted set
 * @param order for a sorted set, whether the {@code highest} or {@code lowest} score comes first;
 *     null to sort by name in byte order
 * @param min the lowest score to return from a sorted set, or null for no lower bound
 * @param max the highest score to return from a sorted set, or null for no upper bound
 * @param cursor the {@code next} cursor of the previous page, or null for the first page
 * @param limit the maximum number of fields in a page, 1 to 10,000
 */
public record FieldOptions(
    PartKind kind,
    @Nullable String order,
    @Nullable BigDecimal min,
    @Nullable BigDecimal max,
    @Nullable String cursor,
    int limit,
    ReadOptions read) {
  private static final int PAGE = 1000;

  /** Selects the fields of an object in the byte order of their names. */
  public static FieldOptions of(PartKind kind) {
    return new FieldOptions(kind, null, null, null, null, PAGE, ReadOptions.DEFAULT);
  }

  /** Selects the members of a sorted set, highest score first. */
  public static FieldOptions highest(int limit) {
    return ranking("highest", limit);
  }

  /** Selects the members of a sorted set, lowest score first. */
  public static FieldOptions lowest(int limit) {
    return ranking("lowest", limit);
  }

  private static FieldOptions ranking(String order, int limit) {
    return new FieldOptions(PartKind.RANKING, order, null, null, null, limit, ReadOptions.DEFAULT);
  }

  /**
   * Restricts a sorted set to the members whose score is within the bounds. Either bound may be
   * null.
   */
  public FieldOptions between(@Nullable BigDecimal lowest, @Nullable BigDecimal highest) {
    return new FieldOptions(kind, order, lowest, highest, cursor, limit, read);
  }

  /**
   * Returns options that read the page following {@code page}.
   *
   * @param page must not be the last page, whose {@code next} cursor is null
   */
  public FieldOptions after(ReadResult.Fields page) {
    return after(
        Objects.requireNonNull(
            page.next(),
            "this is the last page; check that page.next() is not null before requesting another"));
  }

  FieldOptions after(@Nullable String next) {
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
        .withExplicitTimeout(read.timeout());
  }

  private static @Nullable String text(@Nullable BigDecimal number) {
    return number == null ? null : number.toPlainString();
  }
}
