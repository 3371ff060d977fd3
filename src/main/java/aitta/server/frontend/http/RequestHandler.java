package aitta.server.frontend.http;

import aitta.api.Problem;
import aitta.api.ProblemType;
import aitta.core.fairness.Tenant;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.request.RequestTrace;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.http.limit.BodyMemory;
import aitta.server.frontend.http.request.AccessGuard;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.request.CorsPolicy;
import aitta.server.frontend.http.request.EventStreams;
import aitta.server.frontend.http.request.RequestKind;
import aitta.server.frontend.http.request.Telemetry;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.store.Store;
import aitta.server.store.activity.Activity;
import aitta.server.support.config.TrustedProxies;
import aitta.server.support.metrics.AdmissionRefusal;
import aitta.server.support.metrics.FailureCause;
import aitta.server.support.metrics.RefusalCause;
import aitta.server.support.metrics.TokenUsage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.javadsl.Flow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of every HTTP request: admits it, passes it to {@link ApiRoutes}, and records the
 * response in metrics and logs. Every request receives a response, whatever fails.
 */
final class RequestHandler {
  private static final HttpHeader CLOSE = Connection.create("close");
  private static final String API = "/v1/";

  /**
   * The number of header bytes allowed in addition to the longest URI and the longest context
   * token.
   */
  private static final int OTHER_HEADERS = 48 << 10;

  /** The responses for each {@link AdmissionRefusal}, which must be cheap under overload. */
  private static final List<HttpResponse> NOT_ADMITTED =
      Stream.of(AdmissionRefusal.values())
          .map(cause -> Problems.response(BodyMemory.overloaded(cause.detail())))
          .toList();

  private final Function<HttpRequest, CompletionStage<HttpResponse>> routes;
  private final AccessGuard guard;
  private final CorsPolicy cors;
  private final TrustedProxies proxies;
  private final BodyReader bodies;
  private final Telemetry telemetry;
  private final SlowRequests slow;
  private final Store store;
  private final Activity activity;
  private final AdmissionQueue admission;
  private final Duration defaultTimeout;
  private final int maxHeadBytes;
  private final boolean isManagement; // The few connections of that port never wait for a slot.
  private final Map<CompletableFuture<HttpResponse>, ApiCall> open = new ConcurrentHashMap<>();
  private final AtomicInteger lastResponses = new AtomicInteger();
  private volatile boolean closing;

  RequestHandler(
      Function<HttpRequest, CompletionStage<HttpResponse>> routes,
      AccessGuard guard,
      BodyReader bodies,
      Telemetry telemetry,
      Store store,
      AdmissionQueue admission,
      HttpServerSettings settings,
      boolean isManagement) {
    this.isManagement = isManagement;
    this.routes = routes;
    this.guard = guard;
    this.cors = new CorsPolicy(settings.allowedOrigins());
    this.proxies = settings.trustedProxies();
    this.bodies = bodies;
    this.telemetry = telemetry;
    this.store = store;
    this.activity = store.activity();
    this.admission = admission;
    this.defaultTimeout = settings.defaultTimeout();
    this.maxHeadBytes = settings.maxUriLength() + settings.maxContextLength() + OTHER_HEADERS;
    this.slow = new SlowRequests(telemetry.slowRequest());
  }

  /** Handles a request. Never throws, and the returned stage never fails. */
  CompletionStage<HttpResponse> handle(HttpRequest request, ClientConnection client) {
    client.begun();
    long begunNanos = System.nanoTime();
    ApiCall call =
        new ApiCall(request, client, bodies.memory().forResponse(Tenant.UNAUTHENTICATED), proxies);
    guard.identify(call);
    client.belongTo(call.tenant());
    CompletionStage<HttpResponse> answer = start(call);
    if (!request.entity().isStrict()) {
      answer =
          answer.thenCompose(routed -> {
            // Release the admission slot first, because the rest of the body may never
            // arrive.
            call.releaseSlot();
            return bodies.drainUnread(call, routed);
          });
    }
    CompletableFuture<HttpResponse> routed = answer.toCompletableFuture();
    open.put(routed, call);
    return routed.thenApply(response -> {
      if (closing) {
        lastResponses.incrementAndGet();
        client.whenClosed(lastResponses::decrementAndGet);
      }
      open.remove(routed);
      AdmissionQueue.Slot slot = call.slot();
      if (slot != null && response.status().intValue() < 429) {
        slot.succeeded();
        // A 304 or a byte range is small, but the whole value was read for it.
        slot.charge(Math.max(sizeOf(response), call.responseMemory().bytes()));
      }
      client.answered();
      call.releaseSlot();
      return call.withEndOfAuthorization(leave(call, response, begunNanos));
    });
  }

  /**
   * Starts handling a request. Only requests under /v1/ can be refused, so that health checks and
   * metrics still respond under overload. A CORS preflight request is not refused either, because a
   * browser would report that to the page as a network failure.
   */
  private CompletionStage<HttpResponse> start(ApiCall call) {
    if (cors.isAllowedPreflight(call)) {
      return withoutData(call, () -> CompletableFuture.completedFuture(CorsPolicy.PREFLIGHT));
    }
    if (!call.target().path().startsWith(API)) {
      return withoutData(call, () -> route(call));
    }
    return call.enter(admission, defaultTimeout)
        .thenCompose(mayRun -> mayRun ? route(call) : notAdmitted(call));
  }

  private CompletionStage<HttpResponse> withoutData(
      ApiCall call, Supplier<CompletionStage<HttpResponse>> respond) {
    AdmissionQueue.Slot slot = isManagement ? null : admission.enterWithoutData(call.tenant());
    return slot == null
        ? respond.get()
        : slot.thenCompose(any -> respond.get())
            .whenComplete((response, failure) -> {
              slot.charge(failure == null ? sizeOf(response) : 0);
              slot.leave();
            });
  }

  private static long sizeOf(HttpResponse response) {
    return response.entity().getContentLengthOption().orElse(0);
  }

  private static CompletionStage<HttpResponse> notAdmitted(ApiCall call) {
    AdmissionRefusal cause = Objects.requireNonNull(call.slot()).refusal();
    return CompletableFuture.completedFuture(NOT_ADMITTED.get(cause.ordinal()));
  }

  private CompletionStage<HttpResponse> route(ApiCall call) {
    CompletableFuture<HttpResponse> response = new CompletableFuture<>();
    try {
      checkHead(call);
      call.checkHeaderNames();
      // Copy the result into a plain CompletableFuture. Pekko returns an adapter of a Scala future,
      // which would run each dependent stage on the common pool.
      routes
          .apply(call.request().addAttribute(ApiDirectives.CALL, call))
          .whenCompleteAsync(
              (routed, failure) ->
                  response.complete(
                      failure == null ? routed : ApiDirectives.problem(call, failure)),
              Runnable::run);
    } catch (Exception failure) {
      response.complete(ApiDirectives.problem(call, failure));
    }
    return response;
  }

  /**
   * Limits the total size of the URI and the headers, which stay in memory for the whole request.
   * Pekko's parser limits only the size of each header.
   */
  private void checkHead(ApiCall call) throws Refusal {
    if (call.headBytes() > maxHeadBytes) {
      String detail = "the URI and headers together exceed the limit of " + maxHeadBytes + " bytes";
      throw new Refusal(ProblemType.HEADERS_TOO_LARGE, detail);
    }
  }

  private HttpResponse leave(ApiCall call, HttpResponse routed, long begunNanos) {
    HttpResponse counted = metered(call, LargeResponses.counted(call, routed));
    // Remember the original status for logs and metrics. For a client of server-sent events, the
    // next statement replaces a 429 or 503 with a 200.
    int status = counted.status().intValue();
    HttpResponse answer =
        EventStreams.retryIfTemporary(call, counted).addHeader(call.id().header());
    HttpHeader trace = call.id().traceHeader();
    answer = trace == null ? answer : answer.addHeader(trace);
    answer = cors.addHeaders(call, answer);
    guard.answered(call, status);
    long nanos = System.nanoTime() - begunNanos;
    telemetry.answered(call.kind(), status, nanos);
    if (!call.isRead() && call.slot() != null && !call.slot().getNow(true)) {
      telemetry.droppedWrite();
    }
    slow.answered(call, status, nanos);
    recordActivity(call, status, nanos);
    boolean isLast = closing || store.phase() == Phase.DRAINING || call.client().wasDismissed();
    return isLast ? answer.addHeader(CLOSE) : answer;
  }

  private static boolean isBulkRead(ApiCall call) {
    return call.kind() == RequestKind.LIST
        || call.kind() == RequestKind.FEED
        || call.target().path().equals("/v1/conflicts");
  }

  /**
   * Counts a request and its response for the client's token, and the body of a listing or feed
   * also as the client's traffic. A stream is counted while it is sent.
   */
  private HttpResponse metered(ApiCall call, HttpResponse response) {
    TokenUsage.Counters usage =
        telemetry.tokenUsage().of(call.principal(), TokenUsage.Protocol.HTTP);
    RefusalCause refusal = Problems.causeOf(response);
    usage.answered(call.bodyBytes(), refusal);
    if (refusal == RefusalCause.INTERNAL) {
      telemetry.failed(FailureCause.INTERNAL);
    }
    if (call.method().equals("HEAD")) {
      return response;
    }
    LongConsumer sent =
        bytes -> {
          usage.sent(bytes);
          if (isBulkRead(call)) {
            activity.traffic().sent(call::clientName, call.bucket(), bytes);
          }
        };
    response.entity().getContentLengthOption().ifPresent(sent);
    return response.entity().isChunked()
        ? response.transformEntityDataBytes(
            Flow.fromFunction(bytes -> {
              sent.accept(bytes.size());
              return bytes;
            }))
        : response;
  }

  /** Records a request for data. The store itself samples the requests that name keys. */
  private void recordActivity(ApiCall call, int status, long nanos) {
    if (call.kind() == RequestKind.CLUSTER) {
      return;
    }
    double weight = isBulkRead(call) ? activity.traffic().draw(0) : 0;
    if (weight > 0) {
      activity.traffic().add(weight, call.clientName(), List.of(), 0);
    }
    if (activity.slow().isSlow(nanos, call.trace())) {
      activity
          .slow()
          .add(
              call.method() + " (" + call.kind().label() + ")",
              call.key(),
              call.clientName(),
              call.address().getPort(),
              call.trace().times(nanos, status >= 400 ? nanos : call.waitedNanos()));
    }
  }

  /** Adds {@code Connection: close} to all later responses. */
  void close() {
    closing = true;
  }

  /**
   * Completes all pending requests with 503. The outcome of a pending write is unknown, and its
   * response says so.
   */
  void giveUp() {
    Refusal ofRead = Problems.notReady("this node is stopping");
    Refusal ofWrite =
        new Refusal(
            Problem.quorumNotMet(1, 0, "this node is stopping; the change may still take effect"));
    open.forEach(
        (answer, call) -> answer.complete(Problems.response(call.isRead() ? ofRead : ofWrite)));
  }

  /** Returns whether a connection that received a response after {@link #close} is still open. */
  boolean isSendingLastResponses() {
    return lastResponses.get() > 0;
  }

  /** Returns the number of requests that have no response yet. */
  int open() {
    return open.size();
  }

  /**
   * Logs slow requests with their traces. The output is rate-limited so that logging does not
   * worsen an overload.
   */
  private static final class SlowRequests {
    private static final Logger LOG = LoggerFactory.getLogger("aitta.slow-request");
    private static final int MAX_LINES_PER_SECOND = 10;
    private static final int LONGEST_PATH = 256;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final long fromNanos;
    private final AtomicLong second = new AtomicLong(System.nanoTime());
    private final AtomicInteger logged = new AtomicInteger();
    private final AtomicInteger suppressed = new AtomicInteger();

    SlowRequests(Duration from) {
      fromNanos = from.toNanos();
    }

    void answered(ApiCall call, int status, long nanos) {
      if (nanos < fromNanos) {
        return;
      }
      long begun = second.get();
      long now = System.nanoTime();
      if (now - begun >= SECOND && second.compareAndSet(begun, now)) {
        logged.set(0);
      }
      if (logged.incrementAndGet() > MAX_LINES_PER_SECOND) {
        suppressed.incrementAndGet();
        return;
      }
      int more = suppressed.getAndSet(0);
      if (more > 0) {
        LOG.warn("{} more slow requests were not logged", more);
      }
      RequestTrace trace = call.trace();
      LOG.warn(
          "request {} {} {} returned {} after {} ms: {}",
          call.id(),
          call.method(),
          bounded(call.loggedPath()),
          status,
          TimeUnit.NANOSECONDS.toMillis(nanos),
          trace);
    }

    private static String bounded(String path) {
      return path.length() <= LONGEST_PATH ? path : path.substring(0, LONGEST_PATH) + "...";
    }
  }
}
