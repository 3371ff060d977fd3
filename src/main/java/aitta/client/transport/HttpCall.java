package aitta.client.transport;

import aitta.api.text.Json;
import aitta.core.model.Key;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP request that can be sent to any node, with the information needed to route and retry it.
 *
 * @param target the path and query of the request
 * @param key the key whose owners are tried first, or null if no node is preferred
 * @param firstOwner whether to try the first owner before the other owners
 * @param repeat whether the request may be retried when the outcome of an attempt is unknown
 * @param timeout how long the cluster may take to respond
 * @param isTimeoutExplicit whether the caller set the timeout explicitly, in which case it may
 *     exceed the client's deadline
 * @param writes the keys that the request writes or deletes, once for each operation
 */
public record HttpCall(
    String method,
    String target,
    Map<String, String> headers,
    byte @Nullable [] body,
    @Nullable Key key,
    boolean firstOwner,
    RetrySafety repeat,
    Duration timeout,
    boolean isTimeoutExplicit,
    List<Key> writes) {
  /** Specifies whether a request may be retried when the outcome of an attempt is unknown. */
  public enum RetrySafety {
    /** The request changes nothing and can always be retried. */
    READ,
    /** The request changes data, but applying it twice does no harm. */
    HARMLESS,
    /**
     * The request must not be applied twice, so it is retried only if it was certainly not applied.
     */
    HARMFUL,
    /**
     * The request has an idempotency key. Once one attempt has succeeded, the cluster ignores the
     * others. It does not remember an attempt that it has refused.
     */
    DEDUPLICATED
  }

  /** The media type of a response that is streamed line by line. */
  public static final String LINES = "application/x-ndjson";

  /** The server's default request timeout. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

  public static HttpCall read(String target) {
    return new HttpCall(
        "GET",
        target,
        Map.of(),
        null,
        null,
        false,
        RetrySafety.READ,
        DEFAULT_TIMEOUT,
        false,
        List.of());
  }

  public static HttpCall change(String method, String target, RetrySafety repeat) {
    return new HttpCall(
        method, target, Map.of(), null, null, false, repeat, DEFAULT_TIMEOUT, false, List.of());
  }

  public HttpCall on(Key key, boolean firstOwner) {
    return new HttpCall(
        method, target, headers, body, key, firstOwner, repeat, timeout, isTimeoutExplicit, writes);
  }

  public HttpCall writing(List<Key> keys) {
    return new HttpCall(
        method, target, headers, body, key, firstOwner, repeat, timeout, isTimeoutExplicit, keys);
  }

  public HttpCall with(String header, String value) {
    Map<String, String> more = new LinkedHashMap<>(headers);
    more.put(header, value);
    return new HttpCall(
        method, target, more, body, key, firstOwner, repeat, timeout, isTimeoutExplicit, writes);
  }

  /**
   * Returns a copy with further headers, and checks all headers.
   *
   * @throws IllegalArgumentException if a value cannot be sent; the message omits the value
   */
  public HttpCall withHeaders(Map<String, String> others) {
    Map<String, String> all = new LinkedHashMap<>(others);
    all.putAll(headers);
    all.forEach((name, value) -> {
      if (!value.chars().allMatch(c -> c == '\t' || (c >= ' ' && c != 0x7f && c <= 0xff))) {
        throw new IllegalArgumentException(
            "the header " + name + " may contain only printable ISO 8859-1 characters");
      }
    });
    return new HttpCall(
        method, target, all, body, key, firstOwner, repeat, timeout, isTimeoutExplicit, writes);
  }

  public HttpCall with(byte[] bytes) {
    return new HttpCall(
        method,
        target,
        headers,
        bytes,
        key,
        firstOwner,
        repeat,
        timeout,
        isTimeoutExplicit,
        writes);
  }

  public HttpCall withJson(Object document) {
    return with("Content-Type", "application/json").with(Json.bytes(document));
  }

  /**
   * Sets a timeout that the caller chose explicitly.
   *
   * @param limit the timeout, or null to keep the default
   */
  public HttpCall withExplicitTimeout(@Nullable Duration limit) {
    if (limit == null) {
      return this;
    }
    Duration capped = ClientSettings.capped(limit);
    return new HttpCall(
        method, target, headers, body, key, firstOwner, repeat, capped, true, writes);
  }

  /** Sets a longer default timeout for a slow operation. A configured deadline still applies. */
  public HttpCall withDefaultTimeout(Duration limit) {
    return new HttpCall(
        method, target, headers, body, key, firstOwner, repeat, limit, false, writes);
  }

  /** Returns whether the request asks for a response that is streamed line by line. */
  boolean isScan() {
    return HttpCall.LINES.equals(headers.get("Accept"));
  }

  /**
   * Returns whether two attempts must not run at the same time. For example, a batch writes x=1 and
   * then x=2. A late attempt that reaches its deadline between the two would leave x=1.
   */
  public boolean needsSerialAttempts() {
    Set<Key> keys = new HashSet<>(writes);
    return repeat != RetrySafety.DEDUPLICATED
        && (keys.size() < writes.size()
            || keys.stream().anyMatch(one -> one.isPart() && keys.contains(one.object())));
  }

  /**
   * Returns whether a late attempt could replace a newer write. It cannot if it names the version
   * that it replaces, because every write gives the object a new one.
   */
  boolean canReplaceNewerWrite() {
    return !isRead() && headers.getOrDefault("If-Match", "*").equals("*");
  }

  public boolean isRead() {
    return repeat == RetrySafety.READ;
  }

  public String describe() {
    return method + " " + target;
  }
}
