package aitta.server.frontend.http.object;

import aitta.api.BucketProperty;
import aitta.core.model.Key;
import aitta.core.request.Request;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.limit.StoreCall;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.frontend.http.syntax.PercentText;
import aitta.server.frontend.http.syntax.Query;
import aitta.server.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Handles {@code add} and {@code touch} below a key, which only strong buckets support.
 *
 * @param clock the wall clock, in milliseconds since the epoch
 */
public record StrongObjectHandlers(
    Store store, HttpServerSettings settings, StoreCall storeCall, LongSupplier clock) {
  private static final List<String> OF_INCREMENT =
      List.of("number", "w", "timeout", "strict", "ttl");
  private static final List<String> OF_TOUCH = List.of("ttl", "timeout");

  /** Increments a counter or a numeric field. */
  public CompletionStage<HttpResponse> add(ApiCall call, Key key) throws Refusal {
    Query query = call.query(OF_INCREMENT);
    BucketProperties bucket = store.properties(key.bucket());
    byte[] number = PercentText.bytes(query.required("number"));
    if (call.context() != null || call.ifMatch() != null || call.ifNoneMatch() != null) {
      throw Refusal.invalid(
          "an increment does not accept Aitta-Context, If-Match or If-None-Match;"
              + " remove these headers");
    }
    BodyReader.expectNone(call);
    Duration ttl =
        query.duration("ttl", BucketProperty.MIN_TTL, BucketProperty.MAX_TTL, bucket.ttl());
    Duration timeout = query.timeout(settings.defaultTimeout());
    Request.Write write =
        RequestOptions.of(query, settings.replicas())
            .write(
                key,
                bucket,
                WriteConditions.INCREMENT,
                FieldValues.increment("parameter 'number'", number).withTtl(ttl, clock.getAsLong()),
                call.idempotencyKey(),
                timeout);
    ObjectResponses responses = new ObjectResponses(key, bucket, store.tokens(), clock);
    return storeCall.run(
        timeout,
        () -> store.submit(write, call.beginTrace(write.key())),
        outcome -> responses.toWrite(outcome, true, call.accept()));
  }

  /** Sets a new time to live on an existing object, without changing its contents. */
  public CompletionStage<HttpResponse> touch(ApiCall call, Key key) throws Refusal {
    Query query = call.query(OF_TOUCH);
    BucketProperties bucket = store.properties(key.bucket());
    StrongBuckets.require(key, bucket);
    Duration ttl =
        query.duration("ttl", BucketProperty.MIN_TTL, BucketProperty.MAX_TTL, bucket.ttl());
    if (ttl == null) {
      query.required("ttl"); // Throws, because neither the request nor the bucket has a TTL.
    }
    if (call.context() != null || call.ifMatch() != null || call.ifNoneMatch() != null) {
      throw Refusal.invalid(
          "a touch does not accept Aitta-Context, If-Match or If-None-Match; remove"
              + " these headers");
    }
    BodyReader.expectNone(call);
    Duration timeout = query.timeout(settings.defaultTimeout());
    Request.Content content = Request.Content.present(0).withTtl(ttl, clock.getAsLong());
    Request.Write write =
        RequestOptions.of(query, settings.replicas())
            .write(key, bucket, WriteConditions.TOUCH, content, call.idempotencyKey(), timeout);
    ObjectResponses responses = new ObjectResponses(key, bucket, store.tokens(), clock);
    return storeCall.run(
        timeout, () -> store.submit(write, call.beginTrace(write.key())), responses::toTouch);
  }
}
