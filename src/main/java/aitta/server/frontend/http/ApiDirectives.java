package aitta.server.frontend.http;

import aitta.api.ProblemType;
import aitta.server.cluster.settings.BucketNotEmptyException;
import aitta.server.cluster.settings.NoSuchQuotaException;
import aitta.server.cluster.settings.TooManySettingsException;
import aitta.server.frontend.http.request.AccessGuard;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.request.RequestKind;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.store.Store;
import aitta.server.store.quota.QuotaReachedException;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.security.RequiredAccess;
import aitta.server.support.security.Role;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.ExceptionHandler;
import org.apache.pekko.http.javadsl.server.MethodRejection;
import org.apache.pekko.http.javadsl.server.PathMatcher1;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.RejectionHandler;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;

/**
 * The custom directives from which {@link ApiRoutes} is built: raw paths, access control, and
 * problem documents for rejections and exceptions.
 *
 * <p>Every route ends in {@link #open}, {@link #withToken}, {@link #withRole} or {@link #asAdmin},
 * which check access before the body is read.
 */
abstract class ApiDirectives extends AllDirectives {
  /** The request attribute through which {@link RequestHandler} passes the {@link ApiCall}. */
  static final AttributeKey<ApiCall> CALL = AttributeKey.create("aitta-call", ApiCall.class);

  /**
   * Matches one path segment and extracts it without percent-decoding. Unlike Pekko's {@code
   * segment()}, this matcher also accepts an empty segment, so that the handler can respond with an
   * error that explains what a valid name is.
   */
  static final PathMatcher1<String> NAME =
      PathMatchers.segments(0, 1).map(segments -> segments.isEmpty() ? "" : segments.get(0));

  private static final RequiredAccess CLUSTER_ADMIN = new RequiredAccess.Everywhere(Role.ADMIN);
  private static final List<String> ALL_METHODS = List.of("GET", "HEAD", "PUT", "POST", "DELETE");

  /** Handles the requests of one endpoint. */
  interface Handler {
    /**
     * Handles one request.
     *
     * @return the response. The stage fails with a {@link Refusal} for an expected error; any other
     *     exception indicates a bug
     * @throws Refusal if the request is refused immediately
     */
    CompletionStage<HttpResponse> handle(ApiCall call) throws Refusal;
  }

  private final AccessGuard guard;
  private final Store store;

  ApiDirectives(AccessGuard guard, Store store) {
    this.guard = guard;
    this.store = store;
  }

  /**
   * Matches {@code inner} against the undecoded path from {@code Raw-Request-URI}. Pekko's parsed
   * URI is unsuitable, because it drops bytes that are not UTF-8 ({@code %FF}) and resolves dot
   * segments ({@code %2E%2E}), although both are valid keys. Percent signs are escaped here because
   * Pekko decodes the new path once more.
   */
  final Route withRawPath(Route inner) {
    return mapRequestContext(
        context ->
            context.withUnmatchedPath(
                call(context.getRequest()).target().path().replace("%", "%25")),
        () -> inner);
  }

  /** Turns the rejections and exceptions of {@code inner} into problem documents (RFC 9457). */
  final Route withProblemDocuments(Route inner) {
    RejectionHandler rejections =
        RejectionHandler.newBuilder()
            .handleAll(MethodRejection.class, this::otherMethod)
            .handleNotFound(respondWith(this::unknownPath))
            .build();
    ExceptionHandler exceptions =
        ExceptionHandler.newBuilder()
            .matchAny(failure -> handleSync(request -> problem(call(request), failure)))
            .build();
    Route withRejections = handleRejections(rejections, () -> inner);
    return handleExceptions(exceptions, () -> withRejections);
  }

  /** Builds {@code inner} only if a request reaches it. Pekko's {@code pass} builds it at once. */
  final Route lazily(Supplier<Route> inner) {
    return extractRequestContext(context -> inner.get());
  }

  /** Matches GET and HEAD. Pekko omits the body of the response to a HEAD. */
  final Route getOrHead(Supplier<Route> inner) {
    return concat(get(inner), head(inner));
  }

  /** Creates an endpoint that requires no access token. */
  final Route open(RequestKind kind, Handler handler) {
    return endpoint(kind, RequiredAccess.Plain.OPEN, null, handler);
  }

  /** Creates an endpoint that requires a valid access token with any role. */
  final Route withToken(RequestKind kind, Handler handler) {
    return endpoint(kind, RequiredAccess.Plain.ANY_TOKEN, null, handler);
  }

  /**
   * Creates an endpoint that requires a role on a bucket. It responds with 503 while the node is
   * not ready.
   */
  final Route withRole(Role role, String encodedBucket, RequestKind kind, Handler handler) {
    return endpoint(kind, new RequiredAccess.OnBucket(role), encodedBucket, whenReady(handler));
  }

  /**
   * Creates an endpoint that requires the admin role on all buckets. It responds with 503 while the
   * node is not ready.
   */
  final Route asAdmin(Handler handler) {
    return asAdminEvenIfNotReady(whenReady(handler));
  }

  final Route asAdminEvenIfNotReady(Handler handler) {
    return endpoint(RequestKind.CLUSTER, CLUSTER_ADMIN, null, handler);
  }

  /** Responds with 503 instead of calling the handler while the node is starting or leaving. */
  final Handler whenReady(Handler handler) {
    return call -> {
      String reason = store.notReadyBecause();
      if (reason != null) {
        throw Problems.notReady(reason + "; nothing was done");
      }
      return handler.handle(call);
    };
  }

  private Route endpoint(
      RequestKind kind, RequiredAccess access, @Nullable String encodedBucket, Handler handler) {
    return respondWith(call -> {
      call.countAs(kind);
      guard.admit(call, access, encodedBucket);
      if (!call.method().equals("PUT") && !call.method().equals("POST")) {
        BodyReader.expectNone(call);
      }
      return handler.handle(call);
    });
  }

  private Route respondWith(Handler handler) {
    return handle(request -> {
      try {
        ApiCall call = call(request);
        if (call.cluster() != null) {
          checkCluster(call.cluster());
        }
        return handler.handle(call);
      } catch (Refusal refusal) {
        return CompletableFuture.completedFuture(Problems.response(refusal));
      }
    });
  }

  /** Runs before the access check, because a client does not try another node after a 401. */
  private void checkCluster(String wanted) throws Refusal {
    String own =
        store
            .clusterId()
            .orElseThrow(
                () -> Problems.notReady("this node has not joined a cluster; nothing was done"));
    if (!own.equals(wanted)) {
      throw new Refusal(
          ProblemType.WRONG_CLUSTER,
          "nothing was done; check the address, or restart the client if its cluster was replaced");
    }
  }

  /**
   * Handles a request for a known path with an unsupported method: 204 for OPTIONS, otherwise 405.
   */
  private Route otherMethod(List<MethodRejection> rejections) {
    List<String> methods = rejections.stream().map(one -> one.supported().value()).toList();
    return respondWith(call -> {
      guard.admitAnyToken(call);
      if (call.method().equals("OPTIONS")) {
        return optionsResponse(methods);
      }
      throw Problems.methodNotAllowed(call.method(), allowHeader(methods));
    });
  }

  private CompletionStage<HttpResponse> unknownPath(ApiCall call) throws Refusal {
    guard.admitAnyToken(call);
    String path = call.target().path();
    if (path.equals("*") && call.method().equals("OPTIONS")) {
      return optionsResponse(ALL_METHODS);
    }
    throw Problems.notFound("no resource exists at " + path + hint(path));
  }

  /**
   * Returns a hint for the 404 message if the path has an unescaped slash in the key or lacks the
   * {@code /keys/} segment. Returns an empty string otherwise.
   */
  private static String hint(String path) {
    String buckets = "/v1/buckets/";
    if (!path.startsWith(buckets)) {
      return "";
    }
    String[] segments = path.substring(buckets.length()).split("/", -1);
    if (segments.length > 3 && segments[1].equals("keys")) {
      return "; if the key contains a slash, encode it as %2F";
    }
    return segments.length == 2 && !segments[1].isEmpty()
        ? "; to address a key, use " + buckets + segments[0] + "/keys/" + segments[1]
        : "";
  }

  private static CompletionStage<HttpResponse> optionsResponse(List<String> methods) {
    return CompletableFuture.completedFuture(
        Responses.empty(204, Responses.headersWith("Allow", allowHeader(methods))));
  }

  private static String allowHeader(List<String> methods) {
    return String.join(", ", methods) + ", OPTIONS";
  }

  /** Returns the response for a failure. An unexpected exception is logged and becomes a 500. */
  static HttpResponse problem(ApiCall call, Throwable failure) {
    Throwable cause = Stages.cause(failure);
    if (cause instanceof Refusal refusal) {
      return Problems.response(refusal);
    }
    if (cause instanceof TooManySettingsException) {
      return Problems.response(Refusal.invalid(String.valueOf(cause.getMessage())));
    }
    if (cause instanceof QuotaReachedException) {
      return Problems.response(ProblemType.QUOTA_EXCEEDED, String.valueOf(cause.getMessage()));
    }
    if (cause instanceof NoSuchQuotaException) {
      return Problems.response(ProblemType.NOT_FOUND, String.valueOf(cause.getMessage()));
    }
    if (cause instanceof BucketNotEmptyException) {
      return Problems.response(ProblemType.BUCKET_NOT_EMPTY, String.valueOf(cause.getMessage()));
    }
    String request = call.id() + " " + call.method() + " " + call.loggedPath();
    return Problems.response(Problems.internal(request, cause));
  }

  private static ApiCall call(HttpRequest request) {
    return request.getAttribute(CALL).orElseThrow();
  }
}
