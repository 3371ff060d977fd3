package aitta.server.frontend.http.request;

import aitta.server.frontend.http.response.Responses;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/**
 * Lets web pages from the allowed origins call the API, using cross-origin resource sharing (CORS,
 * Fetch standard, section 3.3).
 *
 * <p>The policy is applied around the routes and not as a directive, because admission control
 * refuses requests before they reach a route. A browser hides a 429 that has no CORS headers from
 * the page. The policy never allows cookies: a page authenticates with a bearer token like any
 * other client.
 */
public final class CorsPolicy {
  /** The header that distinguishes a preflight request from any other OPTIONS request. */
  public static final String REQUEST_METHOD = "Access-Control-Request-Method";

  /** The response to a preflight request from an allowed origin, without {@link #headers}. */
  public static final HttpResponse PREFLIGHT =
      Responses.empty(
          204,
          List.of(
              RawHeader.create("Access-Control-Allow-Methods", "GET, HEAD, PUT, POST, DELETE"),
              // The wildcard covers every header except Authorization.
              RawHeader.create("Access-Control-Allow-Headers", "Authorization, *"),
              // Chromium caches a preflight response for at most two hours.
              RawHeader.create("Access-Control-Max-Age", "7200")));

  private static final HttpHeader EXPOSED =
      RawHeader.create(
          "Access-Control-Expose-Headers",
          "Aitta-Context, Aitta-Expires, Aitta-Kind, Aitta-Quorum, Allow, Content-Encoding, Date,"
              + " ETag, Location, Retry-After, WWW-Authenticate, X-Request-Id, traceparent");
  private static final HttpHeader VARY = RawHeader.create("Vary", "Origin");
  private static final List<HttpHeader> OTHER_ORIGIN = List.of(VARY);

  private final Map<String, List<HttpHeader>> headersByOrigin;

  /**
   * Creates the policy.
   *
   * @param allowedOrigins origins exactly as browsers send them; the empty set turns CORS off
   */
  public CorsPolicy(Set<String> allowedOrigins) {
    headersByOrigin =
        allowedOrigins.stream()
            .collect(Collectors.toUnmodifiableMap(origin -> origin, CorsPolicy::allowing));
  }

  private static List<HttpHeader> allowing(String origin) {
    return List.of(RawHeader.create("Access-Control-Allow-Origin", origin), EXPOSED, VARY);
  }

  public boolean isEnabled() {
    return !headersByOrigin.isEmpty();
  }

  /** Returns whether the value of an Origin header names an allowed origin. */
  public boolean allows(@Nullable String origin) {
    return origin != null && headersByOrigin.containsKey(origin);
  }

  /**
   * Returns whether the request is a preflight request from an allowed origin. A browser never
   * sends a token with a preflight request, so it must be answered before the access check.
   */
  public boolean isAllowedPreflight(ApiCall call) {
    return isEnabled()
        && call.method().equals("OPTIONS")
        && allows(call.origin())
        && call.request().getHeader(REQUEST_METHOD).isPresent();
  }

  /**
   * Returns the headers to add to any response. While CORS is on, even a request without an origin
   * receives {@code Vary: Origin}, so that a cache does not serve its response to a web page.
   */
  public List<HttpHeader> headers(@Nullable String origin) {
    if (!isEnabled()) {
      return List.of();
    }
    return allows(origin) ? Objects.requireNonNull(headersByOrigin.get(origin)) : OTHER_ORIGIN;
  }

  /** Returns the response with the {@link #headers} for the request's origin. */
  public HttpResponse addHeaders(ApiCall call, HttpResponse response) {
    return isEnabled() ? response.addHeaders(headers(call.origin())) : response;
  }
}
