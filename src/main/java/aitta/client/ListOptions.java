package aitta.client;

import aitta.client.transport.HttpCall;
import aitta.client.transport.TargetBuilder;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Options for listing the keys of a bucket. Start from {@link #DEFAULT}.
 *
 * @param prefix the prefix that keys must have, or null to list all keys
 * @param after the key after which the listing starts, or null to start at the first key
 * @param include what to return for each key
 * @param pageSize keys per request, 1 to 10,000; ignored by {@link Buckets#scan}
 * @param timeout the timeout of each request, or null for the server's default of 2 s
 * @param strict see {@link #strictly}
 */
public record ListOptions(
    byte @Nullable [] prefix,
    byte @Nullable [] after,
    Include include,
    int pageSize,
    @Nullable Duration timeout,
    boolean strict) {
  /** Lists all keys, without metadata or values. */
  public static final ListOptions DEFAULT =
      new ListOptions(null, null, Include.KEYS, 1000, null, false);

  /** Selects what a listing returns for each key. */
  public enum Include {
    KEYS(null),
    /** Returns the size, content type, ETag and timestamps with each key. */
    META("meta"),
    /** Returns the metadata and the value with each key. */
    VALUES("value");

    private final @Nullable String word;

    Include(@Nullable String word) {
      this.word = word;
    }
  }

  public ListOptions {
    if (pageSize < 1 || pageSize > 10_000) {
      throw new IllegalArgumentException("pageSize must be 1 to 10000, but is " + pageSize);
    }
  }

  public ListOptions prefix(byte @Nullable [] bytes) {
    return new ListOptions(bytes, after, include, pageSize, timeout, strict);
  }

  public ListOptions after(byte @Nullable [] key) {
    return new ListOptions(prefix, key, include, pageSize, timeout, strict);
  }

  public ListOptions include(Include more) {
    return new ListOptions(prefix, after, more, pageSize, timeout, strict);
  }

  public ListOptions pageSize(int keys) {
    return new ListOptions(prefix, after, include, keys, timeout, strict);
  }

  public ListOptions timeout(Duration limit) {
    return new ListOptions(prefix, after, include, pageSize, limit, strict);
  }

  /**
   * Makes the listing reflect all writes that a majority of the owners has acknowledged, which
   * requires a quorum of each range. Otherwise a listing of an eventual bucket may lag by a few
   * seconds.
   */
  public ListOptions strictly() {
    return new ListOptions(prefix, after, include, pageSize, timeout, true);
  }

  HttpCall call(String bucket, @Nullable String cursor) {
    return call(bucket, cursor, pageSize);
  }

  private HttpCall call(String bucket, @Nullable String cursor, @Nullable Integer limit) {
    TargetBuilder target =
        TargetBuilder.bucket(bucket)
            .then("/keys")
            .with("prefix", prefix)
            .with("after", cursor == null ? after : null)
            .with("cursor", cursor)
            .with("limit", limit)
            .with("include", include.word)
            .with("strict", strict ? true : null)
            .with("timeout", ObjectRequests.text(timeout));
    return HttpCall.read(target.toString()).withExplicitTimeout(timeout);
  }

  /** Builds the request that streams all keys in one response, one key per line. */
  HttpCall scan(String bucket) {
    return call(bucket, null, null).with("Accept", HttpCall.LINES);
  }
}
