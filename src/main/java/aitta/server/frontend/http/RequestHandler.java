package aitta.server.frontend.http;

import aitta.api.Problem;
import aitta.api.ProblemType;
import aitta.server.cluster.request.RequestTrace;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.connection.ConnectionAdmission;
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
import aitta.server.store.activity.Activity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of every HTTP request: admits it, passes it to {@link ApiRoutes}, and records the
 * response in metrics and logs. Every request receives a response, whatever fails.
 */
final class RequestHandler implements ConnectionAdmission.Heads {
  private static final HttpHeader CLOSE = Connection.create("close");
  private static final String API = "/v1/";

  /**
   * A wait in the admission queue that is shorter than this is not deducted from the request's
   * timeout.
   */
  private static final Duration NEGLIGIBLE_WAIT = Duration.ofMillis(100);

  /**
   * The number of header bytes allowed in addition to the longest URI and the longest context
   * token.
   */
  private static final int OTHER_HEADERS = 48 << 10;

  private static final Refusal OVERLOADED = BodyMemory.overloaded("this node is overloaded");

  private final HttpResponse tooMany = Problems.response(OVERLOADED);
  private final UnparsedRequest.Prepared overloadedResponse =
      UnparsedRequest.Prepared.of(OVERLOADED);
  private final UnparsedRequest.Prepared retry = UnparsedRequest.Prepared.of(EventStreams.retry());
  private final UnparsedRequest.Prepared preflight =
      UnparsedRequest.Prepared.of(CorsPolicy.PREFLIGHT);
  private final Function<HttpRequest, CompletionStage<HttpResponse>> routes;
  private final AccessGuard guard;
  private final CorsPolicy cors;
  private final BodyReader bodies;
  private final Telemetry telemetry;
  private final SlowRequests slow;
  private final Activity activity;
  private final AdmissionQueue admission;
  private final Duration defaultTimeout;
  private final int maxHeadBytes;
  private final Map<CompletableFuture<HttpResponse>, ApiCall> open = new ConcurrentHashMap<>();
  private final AtomicInteger lastResponses = new AtomicInteger();
  private volatile boolean closing;

  RequestHandler(
      Function<HttpRequest, CompletionStage<HttpResponse>> routes,
      AccessGuard guard,
      BodyReader bodies,
      Telemetry telemetry,
      Activity activity,
      AdmissionQueue admission,
      HttpServerSettings settings) {
    this.routes = routes;
    this.guard = guard;
    this.cors = new CorsPolicy(settings.allowedOrigins());
    this.bodies = bodies;
    this.telemetry = telemetry;
    this.activity = activity;
    this.admission = admission;
    this.defaultTimeout = settings.defaultTimeout();
    this.maxHeadBytes = settings.maxUriLength() + settings.maxContextLength() + OTHER_HEADERS;
    this.slow = new SlowRequests(telemetry.slowRequest());
  }

  /** Handles a request. Never throws, and the returned stage never fails. */
  CompletionStage<HttpResponse> handle(HttpRequest request, ClientConnection client) {
    AdmissionQueue.Slot slot = client.begun();
    long begunNanos = System.nanoTime();
    ApiCall call = new ApiCall(request, client, bodies.memory().forResponse());
    CompletionStage<HttpResponse> answer = start(call, slot);
    if (!request.entity().isStrict()) {
      answer =
          answer.thenCompose(
              routed -> {
                // Release the admission slot first, because the rest of the body may never
                // arrive.
                call.releaseSlot();
                return bodies.drainUnread(call, routed);
              });
    }
    CompletableFuture<HttpResponse> routed = answer.toCompletableFuture();
    open.put(routed, call);
    return routed.thenApply(
        response -> {
          if (closing) {
            lastResponses.incrementAndGet();
            client.atEnd(lastResponses::decrementAndGet);
          }
          open.remove(routed);
          client.answered();
          call.releaseSlot();
          // A connection that already held the slot has waited before the head was parsed.
          return leave(call, response, begunNanos, slot == null ? 0 : call.waited().toNanos());
        });
  }

  /**
   * Starts handling a request. Only requests under /v1/ are queued, so that health checks and
   * metrics still respond under overload. A CORS preflight request is not queued either, because a
   * browser would report its refusal to the page as a network failure.
   *
   * @param held the slot that the connection has already obtained, or null
   */
  private CompletionStage<HttpResponse> start(ApiCall call, AdmissionQueue.Slot held) {
    if (cors.isAllowedPreflight(call)) {
      if (held != null) {
        held.leave();
      }
      return CompletableFuture.completedFuture(CorsPolicy.PREFLIGHT);
    }
    return held != null || call.target().path().startsWith(API) ? admit(call, held) : route(call);
  }

  /** Passes the request through the admission queue and then routes it. */
  private CompletionStage<HttpResponse> admit(ApiCall call, AdmissionQueue.Slot held) {
    AdmissionQueue.Slot slot = held == null ? enter(call) : held;
    return slot.isDone() ? run(call, slot) : slot.thenCompose(mayRun -> run(call, slot));
  }

  private AdmissionQueue.Slot enter(ApiCall call) {
    AdmissionQueue.Slot slot = call.enter(admission);
    if (!slot.isDone()) {
      slot.refuseAfter(call.maxWait(defaultTimeout));
    }
    return slot;
  }

  private CompletionStage<HttpResponse> run(ApiCall call, AdmissionQueue.Slot slot) {
    Duration age = Duration.ofNanos(slot.ageNanos());
    Duration waited = age.compareTo(NEGLIGIBLE_WAIT) < 0 ? Duration.ZERO : age;
    if (!slot.join() || waited.compareTo(call.maxWait(defaultTimeout)) > 0) {
      slot.leave();
      return CompletableFuture.completedFuture(tooMany);
    }
    call.admitted(waited, slot, () -> enter(call));
    return route(call);
  }

  @Override
  public Duration maxWait(String head) {
    Duration maxWait = new UnparsedRequest(head).maxWait(defaultTimeout);
    return maxWait.compareTo(NEGLIGIBLE_WAIT) < 0 ? NEGLIGIBLE_WAIT : maxWait;
  }

  @Override
  public ByteString refusal(String head, Duration waited, boolean isLast) {
    UnparsedRequest request = new UnparsedRequest(head);
    String origin = cors.isEnabled() ? request.origin() : null;
    if (cors.allows(origin) && request.isPreflight()) {
      telemetry.answered(RequestKind.OTHER, preflight.status(), waited.toNanos());
      return request.answer(preflight, cors.headers(origin), isLast);
    }
    telemetry.answered(RequestKind.OTHER, overloadedResponse.status(), waited.toNanos());
    return request.answer(
        request.isEventStream() ? retry : overloadedResponse,
        cors.headers(origin),
        isLast || closing);
  }

  private CompletionStage<HttpResponse> route(ApiCall call) {
    CompletableFuture<HttpResponse> response = new CompletableFuture<>();
    try {
      checkHead(call);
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

  private HttpResponse leave(
      ApiCall call, HttpResponse routed, long begunNanos, long earlierNanos) {
    HttpResponse counted = LargeResponses.counted(call, routed);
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
    slow.answered(call, status, nanos);
    recordActivity(call, status, earlierNanos + nanos);
    return closing ? answer.addHeader(CLOSE) : answer;
  }

  /** Records a request for data. The store itself samples the requests that name keys. */
  private void recordActivity(ApiCall call, int status, long nanos) {
    if (call.kind() == RequestKind.CLUSTER) {
      return;
    }
    double weight = call.kind() == RequestKind.LIST ? activity.traffic().draw(0) : 0;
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
              call.trace().times(nanos, status >= 400 ? nanos : call.waited().toNanos()));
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
          bounded(call.target().path()),
          status,
          TimeUnit.NANOSECONDS.toMillis(nanos),
          trace);
    }

    private static String bounded(String path) {
      return path.length() <= LONGEST_PATH ? path : path.substring(0, LONGEST_PATH) + "...";
    }
  }
}
