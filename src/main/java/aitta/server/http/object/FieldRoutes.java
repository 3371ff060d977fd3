package aitta.server.http.object;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.PartOrder;
import aitta.core.quorum.PartRange;
import aitta.core.quorum.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.Numbers;
import aitta.server.coordinator.Caller;
import aitta.server.http.backend.Backend;
import aitta.server.http.message.ApiCall;
import aitta.server.http.message.BackendCall;
import aitta.server.http.message.Cursor;
import aitta.server.http.message.EdgeSettings;
import aitta.server.http.message.PercentText;
import aitta.server.http.message.Problems;
import aitta.server.http.message.Query;
import aitta.server.http.message.Refusal;
import aitta.server.settings.BucketProperties;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.DoubleFunction;
import java.util.function.LongSupplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * {@code /v1/buckets/{bucket}/keys/{key}/map}, and {@code set} and {@code ranking}: reads pages of
 * an object's fields.
 *
 * @param clock wall clock, ms since 1970
 */
public record FieldRoutes(
    Backend backend, EdgeSettings settings, BackendCall backendCall, LongSupplier clock) {
  private static final List<String> PARAMETERS =
      List.of("after", "cursor", "limit", "r", "strict", "timeout");
  private static final List<String> OF_RANKING =
      List.of("order", "min", "max", "after", "cursor", "limit", "r", "strict", "timeout");
  private static final int DEFAULT_LIMIT = 1000;

  /** Answers a request for a page. */
  public CompletionStage<HttpResponse> answer(ApiCall call, PartKind kind) throws Refusal {
    Key key = call.key();
    Query query = call.query(kind == PartKind.RANKING ? OF_RANKING : PARAMETERS);
    BucketProperties properties = backend.properties(key.bucket());
    Request.Read options =
        RequestOptions.of(query, settings.replicas())
            .read(key, properties, query.timeout(settings.defaultTimeout()));
    Request.ReadParts read =
        new Request.ReadParts(
            key, range(key, kind, query), options.r(), options.strict(), options.timeout());
    StrongBuckets.check(read, properties);
    return backendCall.run(
        read.timeout(),
        () -> read(read, call.beginTrace()),
        outcome ->
            outcome instanceof Outcome.PartsRead parts
                ? FieldAnswers.page(parts, kind, properties.latest(), expiryMillis(key))
                : Problems.answer(OutcomeAnswers.refusal(outcome)));
  }

  private static PartRange range(Key key, PartKind kind, Query query) throws Refusal {
    String after = query.text("after");
    String cursor = query.text("cursor");
    String word = query.choice("order", List.of("name", "lowest", "highest"));
    if (after != null && cursor != null) {
      throw Refusal.invalid("parameters 'after' and 'cursor' don't go together: give one of them");
    }
    PartOrder order =
        word == null ? PartOrder.NAME : PartOrder.valueOf(word.toUpperCase(Locale.ROOT));
    if (order == PartOrder.NAME && (query.text("min") != null || query.text("max") != null)) {
      throw Refusal.invalid("parameters 'min' and 'max' need order=lowest or order=highest");
    }
    if (order != PartOrder.NAME && after != null) {
      throw Refusal.invalid("parameter 'after' is for the order of names; use cursor");
    }
    byte[] from;
    byte[] to;
    if (order == PartOrder.NAME) {
      Key first =
          after == null
              ? ObjectRoutes.field(key, kind, new byte[0])
              : PartText.part(key, kind, PercentText.bytes(after));
      from = after == null ? PartOrder.ofName(first) : PartOrder.next(PartOrder.ofName(first));
      to = new byte[] {(byte) (kind.code() + 1)};
    } else {
      boolean up = order == PartOrder.LOWEST;
      from = bound(query, up ? "min" : "max", order::from);
      to = bound(query, up ? "max" : "min", order::behind);
    }
    int limit = query.number("limit", 1, PartRange.MAX_LIMIT, DEFAULT_LIMIT);
    PartRange range = new PartRange(order, from, to, limit);
    return cursor == null
        ? range
        : range.from(PercentText.bytes(Cursor.decode(cursor, text(from), text(to))));
  }

  private static byte[] bound(Query query, String name, DoubleFunction<byte[]> position)
      throws Refusal {
    String text = query.text(name);
    if (text == null) {
      return new byte[0];
    }
    byte[] number = PercentText.bytes(text);
    FieldValues.checkNumber("parameter '" + name + "'", number);
    return position.apply(Numbers.parse(number).doubleValue());
  }

  private static String text(byte[] position) {
    return new String(position, StandardCharsets.ISO_8859_1);
  }

  /**
   * Reads the value of a key, or the first page of its fields if it has these instead. An owner may
   * say so that lacks the newest value: if nothing is left of the fields, the value is read again.
   */
  CompletionStage<Outcome> readObject(Request.Read read, Caller caller) {
    long end = System.nanoTime() + read.timeout().toNanos();
    return backend
        .submit(read, caller)
        .thenCompose(
            outcome ->
                outcome instanceof Outcome.ReadDone done && done.hasFields()
                    ? readFields(read, done.siblings().seen(clock.getAsLong()), end, caller)
                    : CompletableFuture.completedFuture(outcome));
  }

  /**
   * @param object what was seen of the object itself
   */
  private CompletionStage<Outcome> readFields(
      Request.Read read, ClientContext object, long endNanos, Caller caller) {
    return firstFields(read, DEFAULT_LIMIT, until(endNanos), caller)
        .thenCompose(
            found -> {
              if (!(found instanceof Outcome.PartsRead parts)) {
                return CompletableFuture.completedFuture(found);
              }
              return parts.page().hasLive(expiryMillis(read.key()))
                  ? CompletableFuture.completedFuture(
                      new Outcome.PartsRead(
                          parts.page(), parts.answered(), parts.n(), object.join(parts.object())))
                  : backend.submit(
                      new Request.Read(read.key(), read.r(), read.strict(), until(endNanos)),
                      caller);
            });
  }

  /** Reads the first page of an object that has a live field, or else its last page. */
  CompletionStage<Outcome> firstFields(
      Request.Read read, int limit, Duration timeout, Caller caller) {
    PartRange range = new PartRange(PartOrder.NAME, new byte[0], new byte[0], limit);
    return read(new Request.ReadParts(read.key(), range, read.r(), read.strict(), timeout), caller);
  }

  private long expiryMillis(Key key) {
    return backend.properties(key.bucket()).expiryMillis(clock.getAsLong());
  }

  private static Duration until(long endNanos) {
    return Duration.ofNanos(Math.max(1_000_000, endNanos - System.nanoTime()));
  }

  /** Reads on while there are only deleted fields. */
  private CompletionStage<Outcome> read(Request.ReadParts read, Caller caller) {
    long end = System.nanoTime() + read.timeout().toNanos();
    return backend
        .submit(read, caller)
        .thenCompose(
            outcome -> {
              if (!(outcome instanceof Outcome.PartsRead parts)
                  || !parts.page().hasMore()
                  || parts.page().hasLive(expiryMillis(read.key()))) {
                return CompletableFuture.completedFuture(outcome);
              }
              PartRange range = read.range().from(PartOrder.next(parts.page().last()));
              return read(
                  new Request.ReadParts(read.key(), range, read.r(), read.strict(), until(end)),
                  caller);
            });
  }
}
