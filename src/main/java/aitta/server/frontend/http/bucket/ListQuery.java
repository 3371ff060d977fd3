package aitta.server.frontend.http.bucket;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.ListRequest;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.frontend.http.syntax.Cursor;
import aitta.server.frontend.http.syntax.Query;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The row interval {@code [from, to)} that a listing request covers. A row name is the bucket name,
 * a zero byte and the key, held in a string with one character per byte.
 *
 * @param to the exclusive upper bound, or an empty string if there is none
 */
record ListQuery(String from, String to, int limit, Duration timeout) {
  static final int DEFAULT_LIMIT = 1000;
  static final int MAX_LIMIT = 10_000;

  /**
   * A page ends at roughly this many bytes, even if it has fewer entries than the requested limit.
   */
  static final int MAX_BYTES = 8 * 1024 * 1024;

  private static final String BUCKET_CHARACTERS = "[A-Za-z0-9._-]{0,128}";

  /** Reads the parameters for a listing of a bucket's keys. */
  static ListQuery ofKeys(String bucket, Query query, HttpServerSettings settings) throws Refusal {
    String base = bucket + '\0';
    String prefix = key("prefix", query.text("prefix"));
    String after = query.text("after");

    // Appending a zero byte to a row name gives the smallest name that sorts after it.
    String from = after == null ? base : base + key("after", after) + '\0';
    return of(base + prefix, from, query, settings);
  }

  static String key(String name, @Nullable String text) throws Refusal {
    if (text != null && text.length() > Key.MAX_NAME_BYTES) {
      throw Refusal.invalid(
          "parameter '" + name + "' exceeds the maximum key length of 1024 bytes");
    }
    return text == null ? "" : text;
  }

  /** Reads the parameters for a listing of buckets. */
  static ListQuery ofBuckets(Query query, HttpServerSettings settings) throws Refusal {
    String prefix = bucket("prefix", query.text("prefix"));
    String after = query.text("after");
    // Row names have the form bucket + '\0' + key, so bucket + '\1' sorts after all keys of that
    // bucket.
    String from = after == null ? prefix : bucket("after", after) + '\u0001';
    return of(prefix, from, query, settings);
  }

  private static String bucket(String name, @Nullable String text) throws Refusal {
    if (text != null && !text.matches(BUCKET_CHARACTERS)) {
      throw Refusal.invalid(
          "parameter '" + name + "' must be up to 128 characters of A-Z a-z 0-9 . _ -");
    }
    return text == null ? "" : text;
  }

  private static ListQuery of(String prefix, String from, Query query, HttpServerSettings settings)
      throws Refusal {
    String cursor = query.text("cursor");
    if (cursor != null && query.text("after") != null) {
      throw Refusal.invalid(
          "parameters 'after' and 'cursor' are mutually exclusive; send only one of" + " them");
    }
    String start = from.compareTo(prefix) > 0 ? from : prefix;
    String to = ListRequest.prefixEnd(prefix);
    return new ListQuery(
        cursor == null ? start : Cursor.decode(cursor, start, to),
        to,
        query.number("limit", 1, MAX_LIMIT, DEFAULT_LIMIT),
        query.timeout(settings.defaultTimeout()));
  }

  /** Returns whether the interval is empty. */
  boolean isEmpty() {
    return !to.isEmpty() && from.compareTo(to) >= 0;
  }

  ListRequest page(ListRequest.Show show, boolean latest, ConsistencyLevel r) {
    return new ListRequest(show, from, to, limit, MAX_BYTES, latest, timeout, r);
  }
}
