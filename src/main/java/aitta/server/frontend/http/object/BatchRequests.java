package aitta.server.frontend.http.object;

import aitta.api.BucketProperty;
import aitta.api.text.DurationText;
import aitta.api.wire.BatchResponse;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.DecimalText;
import aitta.core.version.Version;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.limit.BodySink;
import aitta.server.frontend.http.request.ContentTypeText;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.frontend.http.syntax.PercentText;
import aitta.server.store.RequestScope;
import aitta.server.store.Store;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Translates the operations of a batch into store requests. */
record BatchRequests(
    Store store, HttpServerSettings settings, RequestOptions options, FieldHandlers fields) {
  private static final int MAX_HEADER = 4096;
  static final List<String> PARAMETERS = List.of("atomic", "r", "w", "strict", "timeout");

  static Key key(BatchItem operation) throws Refusal {
    Key object =
        PercentText.key(
            operation.required("bucket"), PercentText.decodeJson(operation.required("key")));
    PartKind part = operation.part();
    return part == null
        ? object
        : FieldText.fieldKey(
            object, part, PercentText.decodeJson(operation.required(part.label())));
  }

  /** Submits the request of one operation to the store. */
  CompletionStage<Outcome> submit(Request request, RequestScope scope) {
    return request instanceof Request.Read read
        ? fields.readObject(read, scope)
        : store.submit(request, scope);
  }

  /** Translates one operation to a read or a write. */
  Request request(BatchItem operation, Key key, Duration timeout) throws Refusal {
    if (key.part().length > settings.maxValueBytes()) {
      throw Refusal.invalid(
          "a field name may have at most %s bytes (aitta.limits.max-value-size), not %s"
              .formatted(settings.maxValueBytes(), key.part().length));
    }
    BucketProperties bucket = store.properties(key.bucket());
    if (operation.kind() == BatchItem.Kind.GET) {
      return options.read(key, bucket, timeout);
    }
    return options.write(
        key,
        bucket,
        conditions(operation, key),
        content(operation, key),
        operation.get("idempotencyKey"),
        timeout);
  }

  BatchResponse.Result result(BatchItem operation, Key key, Outcome outcome) {
    return new ObjectResponses(key, store.properties(key.bucket()), store)
        .toOperation(outcome, operation.kind());
  }

  /** Returns the content that an operation writes, or null for a delete. */
  private Request.@Nullable Content content(BatchItem operation, Key key) throws Refusal {
    if (operation.kind() == BatchItem.Kind.DELETE) {
      return null;
    }
    Duration ttl = ttl(operation, key);
    Request.Content content =
        operation.kind() == BatchItem.Kind.ADD
            ? FieldValues.increment(
                "number", operation.required("number").getBytes(StandardCharsets.UTF_8))
            : value(operation, key);
    return content.withTtl(ttl, store.clusterMillis());
  }

  private WriteConditions conditions(BatchItem operation, Key key) throws Refusal {
    if (operation.kind() == BatchItem.Kind.ADD) {
      return WriteConditions.INCREMENT;
    }
    return WriteConditions.of(
        operation.get("context"),
        tags(operation.get("ifMatch")),
        tags(operation.get("ifNoneMatch")),
        key,
        store.tokens());
  }

  /**
   * Adds quotes to an entity tag that has none. Clients may copy entity tags from JSON responses,
   * which omit the quotes.
   */
  private static @Nullable String tags(@Nullable String sent) {
    boolean bare = sent != null && !sent.equals("*") && sent.indexOf('"') < 0;
    return bare ? '"' + sent + '"' : sent;
  }

  private Request.Content value(BatchItem operation, Key key) throws Refusal {
    byte[] value;
    try {
      value = Base64.getDecoder().decode(operation.get("value"));
    } catch (IllegalArgumentException e) {
      throw Refusal.invalid("value is not base64: " + e.getMessage());
    }
    if (value.length > settings.maxValueBytes() * (key.kind() == PartKind.STREAM ? 4L : 1L)) {
      throw BodySink.tooLarge(settings.maxValueBytes());
    }
    if (!FieldValues.isExportedScore(key, value)) {
      FieldValues.check(key, value);
    }
    byte[] stored = FieldText.stored(key, value);
    String type = Objects.requireNonNullElse(operation.get("contentType"), Version.DEFAULT_TYPE);
    ContentTypeText.checked(
        "contentType", Objects.requireNonNull(checkedLength("contentType", type)));
    String encoding =
        ContentTypeText.checkedEncoding(
            "contentEncoding", checkedLength("contentEncoding", operation.get("contentEncoding")));
    return new Request.Content(
        stored, key.kind() == PartKind.RANKING ? DecimalText.TYPE : type, encoding, 0);
  }

  /** Refuses text that is too long to be returned later in a response header. */
  private static @Nullable String checkedLength(String name, @Nullable String text) throws Refusal {
    if (text != null && text.length() > MAX_HEADER) {
      throw Refusal.invalid(name + " is longer than " + MAX_HEADER + " characters");
    }
    return text;
  }

  /**
   * Returns the operation's TTL, or the bucket's default if the operation has none. Null means no
   * expiry.
   */
  private @Nullable Duration ttl(BatchItem operation, Key key) throws Refusal {
    if (operation.get("ttl") == null) {
      return store.properties(key.bucket()).ttl();
    }
    Duration ttl =
        DurationText.parse(operation.get("ttl"), BucketProperty.MIN_TTL, BucketProperty.MAX_TTL);
    if (ttl == null) {
      throw Refusal.invalid("ttl must be a duration from 1s to 3650d, such as 15m or 7d");
    }
    return ttl;
  }
}
