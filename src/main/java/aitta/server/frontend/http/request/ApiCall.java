package aitta.server.frontend.http.request;

import aitta.api.ClientName;
import aitta.core.fairness.Tenant;
import aitta.core.model.Key;
import aitta.server.cluster.request.RequestTrace;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.http.limit.BodyMemory;
import aitta.server.frontend.http.limit.BodySink;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.syntax.HeaderSpelling;
import aitta.server.frontend.http.syntax.LoggedPath;
import aitta.server.frontend.http.syntax.Query;
import aitta.server.frontend.http.syntax.RawTarget;
import aitta.server.frontend.http.syntax.RequestId;
import aitta.server.store.RequestScope;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.config.TrustedProxies;
import aitta.server.support.memory.Permit;
import aitta.server.support.security.Authorization;
import aitta.server.support.security.Principal;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpProtocols;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The state of one HTTP request while it is being handled, including its target and the headers
 * that Aitta uses. Header accessors return null for an absent header. A list-valued header that was
 * sent on several lines is joined with commas.
 */
public final class ApiCall {
  private static final int MAX_REFUSED_BUCKETS = 10;

  private static final Set<String> LISTS =
      Set.of("accept", "content-encoding", "if-match", "if-none-match", "x-forwarded-for");
  private static final Set<String> SINGLE =
      Set.of(
          "aitta-cluster",
          "aitta-context",
          "aitta-expires",
          "authorization",
          "content-range",
          "content-type",
          "expect",
          "host",
          "idempotency-key",
          "if-modified-since",
          "if-range",
          "if-unmodified-since",
          "last-event-id",
          "origin",
          "range",
          "traceparent",
          "x-request-id");

  private final HttpRequest request;
  private final ClientConnection client;
  private final String method;
  private final Permit response;
  private final TrustedProxies proxies;
  private RawTarget target;
  private final Map<String, String> headers = new HashMap<>(); // keyed by lower-case header name
  private final Set<String> repeated = new HashSet<>(); // single-valued headers sent twice
  private final RequestId id;
  private RequestKind kind = RequestKind.OTHER;
  private boolean isRouted;
  private RequestTrace trace = RequestTrace.NONE;
  private @Nullable Key key;
  private @Nullable String bucket;
  private volatile AdmissionQueue.@Nullable Slot
      slot; // null if the request bypasses admission control
  private long waitedNanos;
  private int bodyBytes;
  private @Nullable BodySink bodySink;
  private @Nullable Principal principal;
  private Tenant tenant = Tenant.UNAUTHENTICATED;
  private @Nullable Authorization credentials;
  private volatile @Nullable Authorization authorized; // null unless a valid token was checked
  private boolean administration;
  private final Set<String> refusedBuckets = new TreeSet<>();

  public ApiCall(
      HttpRequest request, ClientConnection client, Permit response, TrustedProxies proxies) {
    this.proxies = proxies;
    this.response = response;
    this.request = request;
    this.client = client;
    this.method = request.method().value();
    for (HttpHeader header : request.getHeaders()) {
      if (header instanceof RawRequestURI raw) {
        target = RawTarget.of(raw.uri());
      } else {
        take(header.lowercaseName(), header);
      }
    }
    id = RequestId.of(headers.get("x-request-id"), headers.get("traceparent"));
    if (target == null) {
      throw new IllegalStateException("pekko.http.server.raw-request-uri-header must be enabled");
    }
  }

  private void take(String name, HttpHeader header) {
    if (LISTS.contains(name)) {
      headers.merge(name, header.value(), (before, line) -> before + ", " + line);
    } else if (SINGLE.contains(name) && headers.put(name, header.value()) != null) {
      repeated.add(name);
    }
  }

  /** Refuses a request with a header that is a misspelling of one of Aitta's own. */
  public void checkHeaderNames() throws Refusal {
    for (HttpHeader header : request.getHeaders()) {
      if (header instanceof RawRequestURI || headers.containsKey(header.lowercaseName())) {
        continue;
      }
      Optional<String> meant = HeaderSpelling.correctionOf(header.lowercaseName());
      if (meant.isPresent()) {
        throw Refusal.invalid(
            "header " + header.name() + " is unknown; did you mean " + meant.get() + "?");
      }
    }
  }

  /** Returns the id that identifies this request in logs. */
  public RequestId id() {
    return id;
  }

  /** Records that an endpoint has matched, and its category in the metrics. */
  public void countAs(RequestKind kind) {
    this.kind = kind;
    isRouted = true;
  }

  /** Records the bucket that this request lists or follows, for the report of the traffic. */
  public void reads(String bucket) {
    this.bucket = bucket;
  }

  /** Returns the bucket that was passed to {@link #reads}, or null. */
  public @Nullable String bucket() {
    return bucket;
  }

  public RequestKind kind() {
    return kind;
  }

  /**
   * Returns the Authorization header: null if it is absent, and empty if it was sent more than
   * once.
   */
  @Nullable String authorization() {
    return repeated.contains("authorization") ? "" : headers.get("authorization");
  }

  /** Returns the id of the cluster that the client means to reach, or null if it names none. */
  public @Nullable String cluster() {
    return repeated.contains("aitta-cluster") ? "" : headers.get("aitta-cluster");
  }

  /** Returns the Host header. */
  @Nullable String host() {
    return headers.get("host");
  }

  /** Returns the Origin header, which a browser sets to the origin of the requesting web page. */
  @Nullable String origin() {
    return headers.get("origin");
  }

  /** Records the token that the client has sent, and its owner at this moment. */
  void identifiedBy(Authorization token) {
    credentials = token;
    principal = token.principal();
    tenant = Principal.tenantOf(principal, address());
    response.assignTo(tenant);
  }

  /** Returns the token that was passed to {@link #identifiedBy}. */
  Authorization credentials() {
    return Objects.requireNonNull(credentials);
  }

  /** Returns the tenant whose shares this request uses. */
  public Tenant tenant() {
    return tenant;
  }

  /** Returns the client as it was authenticated. To check access, use {@link #permissions}. */
  public @Nullable Principal principal() {
    return principal;
  }

  /** Ties the connection to the token until {@link #withEndOfAuthorization} releases it. */
  void authorizedBy(Authorization token) {
    authorized = token;
    if (token != Authorization.ANYONE) {
      client.relyOn(token);
    }
  }

  /** Returns the authorization of a request that {@link AccessGuard} has admitted. */
  public Authorization permissions() {
    return Objects.requireNonNull(authorized);
  }

  /**
   * Returns a response that releases the connection from this request's token once it has been
   * sent. A proxy may then use the connection for other tokens, whatever happens to this one.
   */
  public HttpResponse withEndOfAuthorization(HttpResponse answer) {
    Authorization token = authorized;
    if (token == null || token == Authorization.ANYONE) {
      return answer;
    }
    if (answer.entity().isStrict() || method.equals("HEAD")) {
      client.stopRelyingOn(token);
      return answer;
    }
    Source<ByteString, ?> bytes =
        answer
            .entity()
            .getDataBytes()
            .watchTermination((nothing, sent) -> sent.thenRun(() -> client.stopRelyingOn(token)));
    ContentType type = answer.entity().getContentType();
    OptionalLong length = answer.entity().getContentLengthOption();
    return answer.withEntity(
        length.isPresent()
            ? HttpEntities.create(type, length.getAsLong(), bytes)
            : HttpEntities.createChunked(type, bytes));
  }

  /** Records whether only admins may make this request. */
  void isAdministration(boolean is) {
    administration = is;
  }

  boolean isAdministration() {
    return administration;
  }

  /** Records, for the audit log, a bucket in which a batch operation was denied. */
  void refusedIn(String bucket) {
    if (refusedBuckets.size() < MAX_REFUSED_BUCKETS) {
      refusedBuckets.add(bucket);
    }
  }

  /** Returns the buckets in which batch operations were denied, at most ten. */
  List<String> refusedBuckets() {
    return List.copyOf(refusedBuckets);
  }

  /**
   * Starts tracing this request and returns the {@link RequestScope} to pass to the store.
   *
   * @param first the request's first key
   */
  public RequestScope beginTrace(Key first) {
    key = first;
    trace = RequestTrace.begin();
    return scope().keepingReplyIn(response);
  }

  /** Returns the permit that covers the response until the socket has taken it. */
  public Permit responseMemory() {
    return response;
  }

  /** Returns the connection on which the request arrived. */
  public ClientConnection client() {
    return client;
  }

  /** Returns the scope to pass to the store. */
  public RequestScope scope() {
    return new RequestScope(trace, this::clientName)
        .by(principal, tenant)
        .since(Objects.requireNonNull(slot).arrivalNanos());
  }

  /**
   * Returns what is left of a timeout. It is for the operations of the store that take no {@link
   * #scope}.
   */
  public Duration remainderOf(Duration timeout) {
    return timeout.minusNanos(Math.min(Objects.requireNonNull(slot).ageNanos(), timeout.toNanos()));
  }

  /** Describes the client for reports. */
  public ClientName clientName() {
    return ClientName.of(
        "http",
        address(),
        principal == null || principal.equals(Principal.ANYONE) ? null : principal.id(),
        request.getHeader("User-Agent").map(HttpHeader::value).orElse(null));
  }

  /** Returns the key that was passed to {@link #beginTrace}, or null. */
  public @Nullable Key key() {
    return key;
  }

  /** Returns the age of the request when it was admitted. */
  public long waitedNanos() {
    return waitedNanos;
  }

  public RequestTrace trace() {
    return trace;
  }

  public HttpRequest request() {
    return request;
  }

  /**
   * Returns the address of the client, which a trusted proxy may have forwarded. Everything that
   * names the client of a request must use this method. The port is 0 if it is unknown.
   */
  public InetSocketAddress address() {
    return proxies.clientOf(client.address(), headers.get("x-forwarded-for"));
  }

  /** Returns the HTTP method in upper case. */
  public String method() {
    return method;
  }

  public boolean isRead() {
    return method.equals("GET") || method.equals("HEAD");
  }

  /**
   * Returns whether the request uses HTTP/1.0, in which a client cannot distinguish an aborted
   * stream from a complete one.
   */
  public boolean isHttp10() {
    return request.protocol().equals(HttpProtocols.HTTP_1_0);
  }

  /** Returns the path and the query, which contain keys. Logs must use {@link #loggedPath}. */
  public RawTarget target() {
    return target;
  }

  /** Returns the path with a hash in place of the key. */
  public String loggedPath() {
    return LoggedPath.of(target.path(), isRouted);
  }

  /** Parses the query parameters and refuses any that is not in {@code known}. */
  public Query query(List<String> known) throws Refusal {
    return Query.parse(target.query(), known);
  }

  /**
   * Enters the request into the admission queue, which it leaves if its client closes.
   *
   * @return a stage that completes with false if the request must be refused
   */
  public CompletionStage<Boolean> enter(AdmissionQueue queue, Duration defaultTimeout) {
    Duration timeout = Query.timeoutIn(target.query(), defaultTimeout);
    long bytes = request.entity() instanceof HttpEntity.Strict body ? body.getData().size() : 0;
    return await(queue.enter(tenant, bytes, timeout, client::hasInputEnded));
  }

  /** Acts like {@link #enter} for a request that has released its slot to wait for its body. */
  CompletionStage<Boolean> regainSlot() {
    return await(Objects.requireNonNull(slot).resume(waitedNanos, bodyBytes));
  }

  private CompletionStage<Boolean> await(AdmissionQueue.Slot entered) {
    slot = entered;
    client.whenInputEnds(entered::withdraw);
    return entered.whenComplete((mayRun, failure) -> waitedNanos = entered.ageNanos());
  }

  /** Returns the error for a request that the admission queue has refused. */
  public Refusal notAdmitted() {
    return BodyMemory.overloaded(Objects.requireNonNull(slot).refusal().detail());
  }

  /**
   * Runs one part of an admitted request, which gives up its own slot for those of its parts.
   *
   * @param enqueue enqueues the part, given the request's own slot
   * @param furtherBytes returns what the part has cost beyond its known size
   * @return the part's result; the stage fails with a {@link Refusal} if it is not admitted
   */
  public <T> CompletionStage<T> runPart(
      UnaryOperator<AdmissionQueue.Slot> enqueue,
      Supplier<CompletionStage<T>> work,
      ToLongFunction<T> furtherBytes) {
    AdmissionQueue.Slot part = enqueue.apply(Objects.requireNonNull(slot));
    releaseSlot();
    return part.thenCompose(mayRun ->
        mayRun
            ? Stages.start(work)
                .whenComplete((result, failure) -> {
                  part.charge(failure == null ? furtherBytes.applyAsLong(result) : 0);
                  part.leave();
                })
            : CompletableFuture.failedStage(BodyMemory.overloaded(part.refusal().detail())));
  }

  /** Returns the admission slot. Every request under /v1/ has one when it reaches its route. */
  public AdmissionQueue.@Nullable Slot slot() {
    return slot;
  }

  /**
   * Releases the slot that the request occupies, if any. Called when the response is ready or the
   * request starts waiting for its body.
   */
  public void releaseSlot() {
    if (slot != null) {
      slot.leave();
    }
  }

  /**
   * Returns the Idempotency-Key header, which identifies retries of a write, or null if it is
   * absent.
   */
  public @Nullable String idempotencyKey() throws Refusal {
    return once("Idempotency-Key", "idempotency-key");
  }

  /**
   * Returns the causal context token from the Aitta-Context header. An empty value or {@code none}
   * means that the client has seen no version of the key.
   */
  public @Nullable String context() throws Refusal {
    return once("Aitta-Context", "aitta-context");
  }

  private @Nullable String once(String header, String lowerCase) throws Refusal {
    if (repeated.contains(lowerCase)) {
      throw Refusal.invalid("header " + header + " is given twice; give it once");
    }
    return headers.get(lowerCase);
  }

  public @Nullable String ifMatch() {
    return headers.get("if-match");
  }

  public @Nullable String ifNoneMatch() {
    return headers.get("if-none-match");
  }

  public @Nullable String ifModifiedSince() {
    return headers.get("if-modified-since");
  }

  public @Nullable String ifUnmodifiedSince() {
    return headers.get("if-unmodified-since");
  }

  /**
   * Returns the Last-Event-ID header: the feed cursor from which a reconnecting browser resumes.
   */
  public @Nullable String lastEventId() {
    return headers.get("last-event-id");
  }

  public @Nullable String accept() {
    return headers.get("accept");
  }

  @Nullable String contentEncoding() {
    return headers.get("content-encoding");
  }

  /** Returns the raw Content-Type header, or null if it is absent or names a multipart type. */
  @Nullable String contentType() throws Refusal {
    return once("Content-Type", "content-type");
  }

  public @Nullable String expires() {
    return headers.get("aitta-expires");
  }

  /** Returns the Range header: null if it is absent, and empty if it was sent more than once. */
  public @Nullable String range() {
    return repeated.contains("range") ? "" : headers.get("range");
  }

  /** Returns the If-Range header: null if it is absent, and empty if it was sent more than once. */
  public @Nullable String ifRange() {
    return repeated.contains("if-range") ? "" : headers.get("if-range");
  }

  public @Nullable String contentRange() {
    return headers.get("content-range");
  }

  /** Whether the client waits for 100 Continue before it sends the body. */
  boolean awaitsContinue() {
    return "100-continue".equalsIgnoreCase(headers.get("expect"));
  }

  /** Records the sink that consumes the request body. The body stream can be consumed only once. */
  void readBy(BodySink sink) {
    bodySink = sink;
    client.watch(sink::bytesReceived);
    client.expect(sink.result());
  }

  /** Records the size of the complete request body, and returns the body. */
  byte[] received(byte[] body) {
    bodyBytes = body.length;
    return body;
  }

  /** Returns the size of the request body, or 0 unless it has been read completely. */
  public int bodyBytes() {
    return bodyBytes;
  }

  /** Returns the sink that consumes the request body, or null if reading has not started. */
  @Nullable BodySink bodySink() {
    return bodySink;
  }

  /**
   * Returns the total length of all header names and values. This includes the URI, which Pekko
   * adds as a header.
   */
  public int headBytes() {
    int bytes = 0;
    for (HttpHeader header : request.getHeaders()) {
      bytes += header.name().length() + header.value().length();
    }
    return bytes;
  }
}
