package aitta.server.frontend.http.object;

import aitta.api.BucketProperty;
import aitta.core.model.Key;
import aitta.core.request.Request;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.syntax.PercentText;
import aitta.server.frontend.http.syntax.Query;
import aitta.server.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Handles {@code add} and {@code touch} below a key, which only strong buckets support. */
public record StrongObjectHandlers(Store store, ObjectHandlers objects) {
  private static final List<String> OF_INCREMENT =
      List.of("number", "w", "timeout", "strict", "ttl");
  private static final List<String> OF_TOUCH = List.of("ttl", "timeout");

  /** Increments a counter or a numeric field. */
  public CompletionStage<HttpResponse> add(ApiCall call, Key key) throws Refusal {
    Query query = call.query(OF_INCREMENT);
    BucketProperties bucket = store.properties(key.bucket());
    byte[] number = PercentText.bytes(query.required("number"));
    expectNoConditionOrBody(call, "an increment");
    Duration ttl =
        query.duration("ttl", BucketProperty.MIN_TTL, BucketProperty.MAX_TTL, bucket.ttl());
    Request.Content content =
        FieldValues.increment("parameter 'number'", number).withTtl(ttl, store.clusterMillis());
    return objects.submit(
        call,
        key,
        query,
        WriteConditions.INCREMENT,
        content,
        (responses, outcome) -> responses.toWrite(outcome, true, call.accept()));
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
    expectNoConditionOrBody(call, "a touch");
    Request.Content content = Request.Content.present(0).withTtl(ttl, store.clusterMillis());
    return objects.submit(
        call, key, query, WriteConditions.TOUCH, content, ObjectResponses::toTouch);
  }

  private static void expectNoConditionOrBody(ApiCall call, String what) throws Refusal {
    if (call.context() != null || call.ifMatch() != null || call.ifNoneMatch() != null) {
      throw Refusal.invalid(
          what + " does not accept Aitta-Context, If-Match or If-None-Match; remove these headers");
    }
    BodyReader.expectNone(call);
  }
}
