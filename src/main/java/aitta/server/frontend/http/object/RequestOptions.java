package aitta.server.frontend.http.object;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Request;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.syntax.Query;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The quorum parameters of a request or a whole batch. A null component means that the bucket's
 * default applies.
 */
record RequestOptions(
    @Nullable ConsistencyLevel r, @Nullable ConsistencyLevel w, @Nullable Boolean strict) {
  static RequestOptions of(Query query, int replicas) throws Refusal {
    return new RequestOptions(
        query.level("r", replicas, null),
        query.level("w", replicas, null),
        query.text("strict") == null ? null : query.flag("strict", false));
  }

  /** Builds a read request, or refuses one that the bucket does not support. */
  Request.Read read(Key key, BucketProperties bucket, Duration timeout) throws Refusal {
    Request.Read read =
        new Request.Read(key, r == null ? bucket.r() : r, isStrict(bucket), timeout);
    StrongBuckets.check(read, bucket);
    return read;
  }

  /**
   * Builds a write request, or refuses one that the bucket does not support.
   *
   * @param content the content to write, or null for a delete
   */
  Request.Write write(
      Key key,
      BucketProperties bucket,
      WriteConditions conditions,
      Request.@Nullable Content content,
      @Nullable String idempotencyKey,
      Duration timeout)
      throws Refusal {
    Request.Write write =
        new Request.Write(
            key,
            content,
            conditions.supersedes(),
            conditions.precondition(),
            w == null ? bucket.w() : w,
            isStrict(bucket),
            bucket.latest(),
            timeout);
    StrongBuckets.check(write, bucket);
    return write.withId(IdempotencyKey.of(idempotencyKey, bucket));
  }

  private boolean isStrict(BucketProperties bucket) {
    return strict == null ? bucket.strict() : strict;
  }
}
