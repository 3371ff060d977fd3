package aitta.server.frontend.http.object;

import aitta.api.BucketProperty;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.DecimalText;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.limit.StoreCall;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.request.ContentTypeText;
import aitta.server.frontend.http.response.HttpDates;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.frontend.http.syntax.Query;
import aitta.server.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code /v1/buckets/{bucket}/keys/{key}}: reads, writes and deletes one key. In a strong
 * bucket, {@code map/{field}}, {@code set/{field}} and {@code ranking/{field}} below the key do the
 * same with one field.
 */
public record ObjectHandlers(
    Store store,
    HttpServerSettings settings,
    BodyReader bodies,
    StoreCall storeCall,
    FieldHandlers fields) {
  private static final List<String> OF_READ =
      List.of("r", "timeout", "strict", "sibling", "explain");
  private static final List<String> OF_EXPLAIN = List.of("explain", "timeout");
  private static final List<String> OF_WRITE = List.of("w", "timeout", "strict", "return", "ttl");
  private static final List<String> OF_DELETE = List.of("w", "timeout", "strict");

  public CompletionStage<HttpResponse> read(ApiCall call, Key key) throws Refusal {
    Query query = call.query(OF_READ);
    if (query.flag("explain", false)) {
      return explain(call, key);
    }
    BucketProperties bucket = store.properties(key.bucket());
    Request.Read read =
        RequestOptions.of(query, settings.replicas())
            .read(key, bucket, query.timeout(settings.defaultTimeout()));
    ReadConditions conditions = ReadConditions.of(call);
    ObjectResponses responses = new ObjectResponses(key, bucket, store);
    String sibling = query.etag("sibling");
    return fields
        .readObject(read, call.beginTrace(read.key()))
        .thenApply(outcome ->
            outcome instanceof Outcome.FieldsRead fields
                ? FieldResponses.ofObject(fields, responses.token(fields.object()), conditions)
                : responses.toRead(
                    outcome, sibling, conditions, RangeRequest.of(call), call.accept()));
  }

  public CompletionStage<HttpResponse> write(ApiCall call, Key key) throws Refusal {
    Query query = call.query(OF_WRITE);
    // RFC 9110, section 14.5, requires a 400 for an unsupported partial PUT.
    if (call.contentRange() != null) {
      throw Refusal.invalid(
          "header Content-Range is not supported; send the whole value in one request");
    }
    BucketProperties bucket = store.properties(key.bucket());
    boolean wantsBody = query.word("return", "body");
    Duration ttl =
        query.duration("ttl", BucketProperty.MIN_TTL, BucketProperty.MAX_TTL, bucket.ttl());
    String type = key.kind() == PartKind.RANKING ? DecimalText.TYPE : ContentTypeText.of(call);
    String encoding = ContentTypeText.encoding(call);
    long expires = keptExpiry(call);
    WriteConditions conditions = WriteConditions.of(call, key, store.tokens());
    RequestOptions options = RequestOptions.of(query, settings.replicas());
    Duration timeout = query.timeout(settings.defaultTimeout());
    ObjectResponses responses = new ObjectResponses(key, bucket, store);
    return bodies.readThen(
        call,
        settings.maxValueBytes(),
        value -> {
          FieldValues.check(key, value);
          Request.Content content = new Request.Content(value, type, encoding, expires);
          if (expires == 0) {
            content = content.withTtl(ttl, store.clusterMillis());
          }
          Request.Write write =
              options.write(key, bucket, conditions, content, call.idempotencyKey(), timeout);
          return store
              .submit(write, call.beginTrace(write.key()))
              .thenApply(outcome -> responses.toWrite(outcome, wantsBody, call.accept()));
        });
  }

  /**
   * Returns the expiry in the header {@code Aitta-Expires}, or 0. The end of that second is used,
   * so that a client that returns the header of a read never shortens the life of a value.
   */
  private static long keptExpiry(ApiCall call) throws Refusal {
    if (call.expires() == null) {
      return 0;
    }
    Long millis = HttpDates.parse(call.expires());
    if (millis == null || millis < 0) {
      throw Refusal.invalid(
          "header Aitta-Expires must be an HTTP date from 1970 on, as a read returns it");
    }
    return millis + 999;
  }

  public CompletionStage<HttpResponse> delete(ApiCall call, Key key) throws Refusal {
    Query query = call.query(OF_DELETE);
    WriteConditions conditions = WriteConditions.of(call, key, store.tokens());
    return submit(call, key, query, conditions, null, ObjectResponses::toDelete);
  }

  /** Submits a write that has no request body. The content is null for a delete. */
  CompletionStage<HttpResponse> submit(
      ApiCall call,
      Key key,
      Query query,
      WriteConditions conditions,
      Request.@Nullable Content content,
      BiFunction<ObjectResponses, Outcome, HttpResponse> respond)
      throws Refusal {
    BucketProperties bucket = store.properties(key.bucket());
    Duration timeout = query.timeout(settings.defaultTimeout());
    Request.Write write =
        RequestOptions.of(query, settings.replicas())
            .write(key, bucket, conditions, content, call.idempotencyKey(), timeout);
    return store
        .submit(write, call.beginTrace(key))
        .thenApply(outcome -> respond.apply(new ObjectResponses(key, bucket, store), outcome));
  }

  private CompletionStage<HttpResponse> explain(ApiCall call, Key key) throws Refusal {
    Duration timeout = call.remainderOf(call.query(OF_EXPLAIN).timeout(settings.defaultTimeout()));
    if (key.isPart()) {
      StrongBuckets.require(key, store.properties(key.bucket()));
    }
    return storeCall.ask(timeout, () -> store.explain(key, timeout, call.tenant()), Responses::ok);
  }
}
