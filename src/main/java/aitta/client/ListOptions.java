package aitta.client;

import aitta.client.transport.HttpCall;
import aitta.client.transport.TargetBuilder;
import java.time.Duration;

/**
 * Options of a listing.
 *
 * @param prefix of the keys; null for all
 * @param after lists only keys after this one; null for all
 * @param include what to return for each key
 * @param pageSize keys per request, 1 to 10,000; ignored by {@link Buckets#scan}
 * @param timeout for each request; null for the server's default, 2 s
 * @param strict see {@link #strictly}
 */
public record ListOptions(
    byte[] prefix, byte[] after, Include include, int pageSize, Duration timeout, boolean strict) {
  /** All keys, without metadata. */
  public static final ListOptions DEFAULT =
      new ListOptions(null, null, Include.KEYS, 1000, null, false);

  /** Content of each entry. */
  public enum Include {
    KEYS(null),
    /** Size, type, ETag and times. */
    META("meta"),
    /** Metadata and value. */
    VALUES("value");

    private final String word;

    Include(String word) {
      this.word = word;
    }
  }

  public ListOptions {
    if (pageSize < 1 || pageSize > 10_000) {
      throw new IllegalArgumentException("a page has 1 to 10000 keys, not " + pageSize);
    }
  }

  public ListOptions prefix(byte[] bytes) {
    return new ListOptions(bytes, after, include, pageSize, timeout, strict);
  }

  public ListOptions after(byte[] key) {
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
   * Shows all that was acknowledged before, where a listing of an eventual bucket may else lag by
   * some seconds. Needs a quorum of each range.
   */
  public ListOptions strictly() {
    return new ListOptions(prefix, after, include, pageSize, timeout, true);
  }

  HttpCall call(String bucket, String cursor) {
    TargetBuilder target =
        TargetBuilder.bucket(bucket)
            .then("/keys")
            .with("prefix", prefix)
            .with("after", cursor == null ? after : null)
            .with("cursor", cursor)
            .with("limit", pageSize)
            .with("include", include.word)
            .with("strict", strict ? true : null)
            .with("timeout", ObjectRequests.text(timeout));
    return HttpCall.read(target.toString()).within(timeout);
  }

  /** Request for all keys in one answer, line by line. */
  HttpCall scan(String bucket) {
    TargetBuilder target =
        TargetBuilder.bucket(bucket)
            .then("/keys")
            .with("prefix", prefix)
            .with("after", after)
            .with("include", include.word)
            .with("strict", strict ? true : null)
            .with("timeout", ObjectRequests.text(timeout));
    return HttpCall.read(target.toString()).within(timeout).with("Accept", HttpCall.LINES);
  }
}
