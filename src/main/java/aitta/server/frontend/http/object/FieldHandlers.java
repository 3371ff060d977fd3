package aitta.server.frontend.http.object;

import aitta.core.model.FieldNames;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.request.FieldOrder;
import aitta.core.request.FieldRange;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.DecimalText;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.frontend.http.syntax.Cursor;
import aitta.server.frontend.http.syntax.PercentText;
import aitta.server.frontend.http.syntax.Query;
import aitta.server.store.RequestScope;
import aitta.server.store.Store;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.DoubleFunction;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Handles {@code /v1/buckets/{bucket}/keys/{key}/map} and the corresponding paths for sets, sorted
 * sets, lists and streams. These paths return the elements of an object in a strong bucket, one
 * page at a time.
 */
public record FieldHandlers(Store store, HttpServerSettings settings) {
  private static final List<String> PARAMETERS =
      List.of("after", "cursor", "limit", "r", "strict", "timeout");
  private static final List<String> OF_RANKING =
      List.of("order", "min", "max", "after", "cursor", "limit", "r", "strict", "timeout");
  private static final int DEFAULT_LIMIT = 1000;
  private static final FieldRange FIRST_PAGE =
      new FieldRange(FieldOrder.NAME, new byte[0], new byte[0], DEFAULT_LIMIT);

  /** Reads one page of the fields or elements of an object. */
  public CompletionStage<HttpResponse> page(ApiCall call, Key key, PartKind kind) throws Refusal {
    Query query = call.query(kind == PartKind.RANKING ? OF_RANKING : PARAMETERS);
    BucketProperties properties = store.properties(key.bucket());
    Request.Read options =
        RequestOptions.of(query, settings.replicas())
            .read(key, properties, query.timeout(settings.defaultTimeout()));
    Request.ReadFields read =
        new Request.ReadFields(key, range(key, kind, query), options.timeout());
    StrongBuckets.check(read, properties);
    return store
        .submit(read, call.beginTrace(read.key()))
        .thenApply(outcome ->
            outcome instanceof Outcome.FieldsRead fields
                ? FieldResponses.page(fields, kind)
                : Problems.response(OutcomeResponses.refusal(outcome)));
  }

  private static FieldRange range(Key key, PartKind kind, Query query) throws Refusal {
    String after = query.text("after");
    String cursor = query.text("cursor");
    String word = query.choice("order", List.of("name", "lowest", "highest"));
    if (after != null && cursor != null) {
      throw Refusal.invalid(
          "parameters 'after' and 'cursor' are mutually exclusive; send only one of" + " them");
    }
    FieldOrder order =
        word == null ? FieldOrder.NAME : FieldOrder.valueOf(word.toUpperCase(Locale.ROOT));
    if (order == FieldOrder.NAME && (query.text("min") != null || query.text("max") != null)) {
      throw Refusal.invalid("parameters 'min' and 'max' need order=lowest or order=highest");
    }
    if (order != FieldOrder.NAME && after != null) {
      throw Refusal.invalid("parameter 'after' requires order=name; use 'cursor' to page by score");
    }
    byte[] from;
    byte[] to;
    if (order == FieldOrder.NAME) {
      Key first =
          after == null
              ? field(key, kind, new byte[0])
              : FieldText.fieldKey(key, kind, PercentText.bytes(after));
      from = after == null ? FieldOrder.ofName(first) : FieldOrder.next(FieldOrder.ofName(first));
      to = new byte[] {(byte) (kind.code() + 1)};
    } else {
      boolean up = order == FieldOrder.LOWEST;
      from = bound(query, up ? "min" : "max", order::from);
      to = bound(query, up ? "max" : "min", order::after);
    }
    int limit = query.number("limit", 1, FieldRange.MAX_LIMIT, DEFAULT_LIMIT);
    FieldRange range = new FieldRange(order, from, to, limit);
    if (cursor == null) {
      return range;
    }
    byte[] position = PercentText.bytes(Cursor.decode(cursor, text(from), text(to)));
    // A page of a list continues directly after an index, which is not negative.
    if (kind == PartKind.LIST && (position.length != 2 + Long.BYTES || position[1] < 0)) {
      throw Cursor.damaged();
    }
    return range.from(position);
  }

  private static byte[] bound(Query query, String name, DoubleFunction<byte[]> position)
      throws Refusal {
    String text = query.text(name);
    if (text == null) {
      return new byte[0];
    }
    byte[] number = PercentText.bytes(text);
    FieldValues.checkNumber("parameter '" + name + "'", number);
    return position.apply(Objects.requireNonNull(DecimalText.parse(number)).doubleValue());
  }

  private static String text(byte[] position) {
    return new String(position, StandardCharsets.ISO_8859_1);
  }

  /**
   * Reads the value of a key. If the key holds a map, set, sorted set, list or stream, a second
   * store request reads the first page of its elements. The returned page is never empty: if the
   * object is deleted or replaced between the two requests, the read starts over.
   */
  CompletionStage<Outcome> readObject(Request.Read read, RequestScope scope) {
    return store
        .submit(read, scope)
        .thenCompose(outcome ->
            outcome instanceof Outcome.ReadDone done && done.hasFields()
                ? readFirstPage(read, scope)
                : CompletableFuture.completedFuture(outcome));
  }

  private CompletionStage<Outcome> readFirstPage(Request.Read read, RequestScope scope) {
    Key key = read.key();
    return store
        .submit(new Request.ReadFields(key, FIRST_PAGE, read.timeout()), scope)
        .thenCompose(outcome ->
            outcome instanceof Outcome.FieldsRead first && first.page().fields().isEmpty()
                ? readObject(read, scope)
                : CompletableFuture.completedFuture(outcome));
  }

  /**
   * Returns the key of a field that is named in a URL. A URL may contain only a short field name;
   * clients must use a batch for a longer name.
   */
  public static Key fieldInUrl(Key object, PartKind kind, byte[] name) throws Refusal {
    if (FieldNames.isLong(name)) {
      throw Refusal.invalid(
          "a URL can name a field of at most %s bytes, not %s; use a batch for longer names"
              .formatted(FieldNames.MAX_SHORT_BYTES, name.length));
    }
    return field(object, kind, name);
  }

  /** Returns the key of a field of {@code object}. Refuses an invalid field name with 400. */
  static Key field(Key object, PartKind kind, byte[] name) throws Refusal {
    try {
      return object.part(kind, name);
    } catch (IllegalArgumentException e) {
      throw Refusal.invalid(String.valueOf(e.getMessage()));
    }
  }
}
