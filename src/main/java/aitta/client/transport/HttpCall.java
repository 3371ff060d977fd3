package aitta.client.transport;

import aitta.api.Json;
import aitta.core.model.Key;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * HTTP request that is not bound to a node yet.
 *
 * @param target path and query of the request line
 * @param body null for none
 * @param key whose owners to ask first; null for any node
 * @param firstOwner whether to ask the first owner before the others
 * @param repeat whether it may be repeated after an uncertain attempt
 * @param patience time for the cluster to answer
 * @param isWanted whether the caller chose {@code patience}, which may then exceed the client's
 *     deadline
 */
public record HttpCall(
    String method,
    String target,
    Map<String, String> headers,
    byte[] body,
    Key key,
    boolean firstOwner,
    Repeat repeat,
    Duration patience,
    boolean isWanted) {
  /** Whether a request may be repeated if it is unknown whether it took effect. */
  public enum Repeat {
    /** Changes nothing. */
    READ,
    /** Idempotent enough: a second time does no harm. */
    HARMLESS,
    /** Must not be repeated. */
    HARMFUL
  }

  /** Media type of a listing that arrives line by line. */
  public static final String LINES = "application/x-ndjson";

  /** Default timeout of the API. */
  public static final Duration USUAL_PATIENCE = Duration.ofSeconds(2);

  public static HttpCall read(String target) {
    return new HttpCall(
        "GET", target, Map.of(), null, null, false, Repeat.READ, USUAL_PATIENCE, false);
  }

  public static HttpCall change(String method, String target, Repeat repeat) {
    return new HttpCall(method, target, Map.of(), null, null, false, repeat, USUAL_PATIENCE, false);
  }

  public HttpCall on(Key key, boolean firstOwner) {
    return new HttpCall(method, target, headers, body, key, firstOwner, repeat, patience, isWanted);
  }

  public HttpCall with(String header, String value) {
    Map<String, String> more = new LinkedHashMap<>(headers);
    more.put(header, value);
    return new HttpCall(method, target, more, body, key, firstOwner, repeat, patience, isWanted);
  }

  public HttpCall with(byte[] bytes) {
    return new HttpCall(
        method, target, headers, bytes, key, firstOwner, repeat, patience, isWanted);
  }

  public HttpCall withJson(Object document) {
    return with("Content-Type", "application/json").with(Json.bytes(document));
  }

  /**
   * Sets a timeout chosen by the caller.
   *
   * @param limit null for the default
   */
  public HttpCall within(Duration limit) {
    return limit == null
        ? this
        : new HttpCall(method, target, headers, body, key, firstOwner, repeat, limit, true);
  }

  /** Sets a timeout for requests that may take the cluster longer. */
  public HttpCall patient(Duration limit) {
    return new HttpCall(method, target, headers, body, key, firstOwner, repeat, limit, false);
  }

  /** Whether the answer is read line by line. */
  boolean isScan() {
    return HttpCall.LINES.equals(headers.get("Accept"));
  }

  boolean isRead() {
    return repeat == Repeat.READ;
  }

  public String what() {
    return method + " " + target;
  }
}
