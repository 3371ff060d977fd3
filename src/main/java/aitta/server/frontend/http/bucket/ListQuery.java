package aitta.server.frontend.http.bucket;

import aitta.core.model.Key;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.ListRequest;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.frontend.http.syntax.Cursor;
import aitta.server.frontend.http.syntax.Query;
import java.time.Duration;

/**
 * The part of a listing that a client wants: rows from {@code from} on, up to {@code to}. Rows are
 * text with one character per byte, as decoded parameters are.
 *
 * @param to exclusive; empty for the end
 */
record ListQuery(String from, String to, int limit, Duration timeout) {
  static final int DEFAULT_LIMIT = 1000;
  static final int MAX_LIMIT = 10_000;

  /** Approximate size at which a page ends before its limit. */
  static final int MAX_BYTES = 8 * 1024 * 1024;

  private static final String BUCKET_CHARACTERS = "[A-Za-z0-9._-]{0,128}";

  /** Reads the parameters for a listing of a bucket's keys. */
  static ListQuery ofKeys(String bucket, Query query, HttpServerSettings settings) throws Refusal {
    String base = bucket + '\0';
    String prefix = key("prefix", query.text("prefix"));
    String after = query.text("after");
    if (after != null) {
      key("after", after);
    }
    // Adding a zero byte to a row gives the lowest row behind it.
    String from = after == null ? base : base + after + '\0';
    return of(base + prefix, from, query, settings);
  }

  private static String key(String name, String text) throws Refusal {
    if (text != null && text.length() > Key.MAX_NAME_BYTES) {
      throw Refusal.invalid("parameter '" + name + "' is longer than a key can be, 1024 bytes");
    }
    return text == null ? "" : text;
  }

  /** Reads the parameters for a listing of buckets. */
  static ListQuery ofBuckets(Query query, HttpServerSettings settings) throws Refusal {
    String prefix = bucket("prefix", query.text("prefix"));
    String after = query.text("after");
    String from = after == null ? prefix : bucket("after", after) + '\u0001'; // behind its keys
    return of(prefix, from, query, settings);
  }

  private static String bucket(String name, String text) throws Refusal {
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
      throw Refusal.invalid("parameters 'after' and 'cursor' don't go together: give one of them");
    }
    String start = from.compareTo(prefix) > 0 ? from : prefix;
    String to = ListRequest.behind(prefix);
    return new ListQuery(
        cursor == null ? start : Cursor.decode(cursor, start, to),
        to,
        query.number("limit", 1, MAX_LIMIT, DEFAULT_LIMIT),
        query.timeout(settings.defaultTimeout()));
  }

  /** Whether the part can contain no rows. */
  boolean isEmpty() {
    return !to.isEmpty() && from.compareTo(to) >= 0;
  }

  ListRequest page(ListRequest.Show show, boolean latest) {
    return page(show, latest, ConsistencyLevel.ONE);
  }

  ListRequest page(ListRequest.Show show, boolean latest, ConsistencyLevel r) {
    return new ListRequest(show, from, to, limit, MAX_BYTES, latest, timeout, r);
  }
}
