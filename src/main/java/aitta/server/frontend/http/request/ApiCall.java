package aitta.server.frontend.http.request;

import aitta.server.cluster.request.Caller;
import aitta.server.cluster.request.Caller.RequestTrace;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.http.limit.BodySink;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.syntax.Query;
import aitta.server.frontend.http.syntax.RawTarget;
import aitta.server.frontend.http.syntax.RequestId;
import aitta.server.support.security.Principal;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpProtocols;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;

/**
 * A request being answered: its target and the headers that Aitta uses. A header is null where it
 * was not sent; lists sent in several lines are joined.
 */
public final class ApiCall {
  private static final int MAX_REFUSED_BUCKETS = 10;

  private static final Set<String> LISTS =
      Set.of("accept", "content-encoding", "if-match", "if-none-match");
  private static final Set<String> SINGLE =
      Set.of(
          "aitta-context",
          "authorization",
          "content-range",
          "content-type",
          "expect",
          "host",
          "idempotency-key",
          "if-modified-since",
          "if-unmodified-since",
          "last-event-id",
          "origin",
          "traceparent",
          "x-request-id");

  private final HttpRequest request;
  private final ClientConnection client;
  private final String method;
  private RawTarget target;
  private final Map<String, String> headers = new HashMap<>(); // by name in lower case
  private final Set<String> repeated = new HashSet<>(); // of those that are no lists
  private RequestId id;
  private RequestKind kind = RequestKind.OTHER;
  private RequestTrace trace = RequestTrace.NONE;
  private final AtomicReference<Runnable> leave = new AtomicReference<>(); // null while it rests
  private Duration waited = Duration.ZERO;
  private BodySink bodySink;
  private Principal principal;
  private boolean administration;
  private Set<String> refusedBuckets; // null until asked for

  public ApiCall(HttpRequest request, ClientConnection client) {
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
    if (target == null) {
      throw new IllegalStateException("raw-request-uri-header is not switched on");
    }
  }

  private void take(String name, HttpHeader header) {
    if (LISTS.contains(name)) {
      headers.merge(name, header.value(), (before, line) -> before + ", " + line);
    } else if (SINGLE.contains(name) && headers.put(name, header.value()) != null) {
      repeated.add(name);
    }
  }

  /** Id of the request in logs; made at the first call. */
  public RequestId id() {
    if (id == null) {
      id = RequestId.of(headers.get("x-request-id"), headers.get("traceparent"));
    }
    return id;
  }

  /** Sets the kind under which metrics count this request. */
  public void countAs(RequestKind kind) {
    this.kind = kind;
  }

  public RequestKind kind() {
    return kind;
  }

  /** Authorization header; null where there is none, empty where two were sent. */
  String authorization() {
    return repeated.contains("authorization") ? "" : headers.get("authorization");
  }

  /** Name and port by which the client reached this node. */
  String host() {
    return headers.get("host");
  }

  /** Server of the web page that the client shows. */
  String origin() {
    return headers.get("origin");
  }

  /** Records the client once it is authenticated. */
  void by(Principal known) {
    principal = known;
  }

  /** The authenticated client; null where unknown. */
  public Principal principal() {
    return principal;
  }

  /** Records whether only admins may make this request. */
  void isAdministration(boolean is) {
    administration = is;
  }

  boolean isAdministration() {
    return administration;
  }

  /** Records a bucket for which an operation of the batch was refused. */
  void refusedIn(String bucket) {
    if (refusedBuckets == null) {
      refusedBuckets = new TreeSet<>();
    }
    if (refusedBuckets.size() < MAX_REFUSED_BUCKETS) {
      refusedBuckets.add(bucket);
    }
  }

  /** Buckets of refused operations; incomplete where they are many. */
  List<String> refusedBuckets() {
    return refusedBuckets == null ? List.of() : List.copyOf(refusedBuckets);
  }

  /** Starts the trace of this request. */
  public Caller beginTrace() {
    trace = RequestTrace.begin();
    return caller();
  }

  /**
   * Refuses a change whose client has given up: it may have waited for long, and undo what was done
   * since.
   */
  public void checkWaiting() throws Refusal {
    if (!client.isWaiting()) {
      throw Problems.notReady("the client ended the connection; nothing was done");
    }
  }

  /** Runs an action when the connection ends, or {@link #over} before. */
  public void atEnd(Runnable action) {
    client.atEnd(action);
  }

  /** Runs an action that was to wait for the end of the connection. */
  public void over(Runnable action) {
    client.over(action);
  }

  /** Ends the connection as soon as the client has ended its side. */
  public void endWithClient() {
    client.endWithClient();
  }

  /** Client that waits for the answer. */
  public Caller caller() {
    return new Caller(trace, client::isWaiting);
  }

  public RequestTrace trace() {
    return trace;
  }

  public HttpRequest request() {
    return request;
  }

  /** Address of the client, or of a proxy before it. */
  InetSocketAddress address() {
    return client.address();
  }

  /** Method in upper case. */
  public String method() {
    return method;
  }

  public boolean isRead() {
    return method.equals("GET") || method.equals("HEAD");
  }

  /** Whether the client, or a proxy before it, speaks HTTP/1.0, where a cut looks like an end. */
  public boolean isHttp10() {
    return request.protocol().equals(HttpProtocols.HTTP_1_0);
  }

  public RawTarget target() {
    return target;
  }

  /** Reads the query parameters, and refuses all but {@code known}. */
  public Query query(List<String> known) throws Refusal {
    Query query = Query.parse(target.query(), known);
    return waited.isZero() ? query : query.after(waited);
  }

  /**
   * Records that the request may run, after it has waited for so long.
   *
   * @param then run when the request does not need the processor any more
   */
  public void runs(Duration after, Runnable then) {
    leave.set(then);
    waited = after;
  }

  /** Lets others run: the request is answered, or waits for its body. */
  public void rests() {
    Runnable then = leave.getAndSet(null);
    if (then != null) {
      then.run();
    }
  }

  /** Time that the request may wait, so that some of its timeout is left. */
  public Duration maxWait(Duration defaultTimeout) {
    return maxWait(target.query(), defaultTimeout);
  }

  public static Duration maxWait(String query, Duration defaultTimeout) {
    long nanos = TimeUnit.NANOSECONDS.convert(Query.timeoutIn(query, defaultTimeout));
    return Duration.ofNanos(nanos / 4 * 3); // Duration itself would count in BigDecimal
  }

  /** Id of an addition that may be repeated; null where it was not sent. */
  public String idempotencyKey() throws Refusal {
    return once("Idempotency-Key", "idempotency-key");
  }

  /** Context token as sent; empty or {@code none} says that the client has seen nothing. */
  public String context() throws Refusal {
    return once("Aitta-Context", "aitta-context");
  }

  private String once(String header, String lowerCase) throws Refusal {
    if (repeated.contains(lowerCase)) {
      throw Refusal.invalid("header " + header + " is given twice; give it once");
    }
    return headers.get(lowerCase);
  }

  public String ifMatch() {
    return headers.get("if-match");
  }

  public String ifNoneMatch() {
    return headers.get("if-none-match");
  }

  public String ifModifiedSince() {
    return headers.get("if-modified-since");
  }

  public String ifUnmodifiedSince() {
    return headers.get("if-unmodified-since");
  }

  /** Cursor with which a browser goes on reading events. */
  public String lastEventId() {
    return headers.get("last-event-id");
  }

  public String accept() {
    return headers.get("accept");
  }

  String contentEncoding() {
    return headers.get("content-encoding");
  }

  /** Content-Type as sent; null where there is none, and for multipart types. */
  String contentType() throws Refusal {
    return once("Content-Type", "content-type");
  }

  /** Which part of a value the body is; null where it is all of it. */
  public String contentRange() {
    return headers.get("content-range");
  }

  /** Whether the client waits for 100 Continue before it sends the body. */
  boolean awaitsContinue() {
    return "100-continue".equalsIgnoreCase(headers.get("expect"));
  }

  /** Records the reader of the body's stream, which can be read only once. */
  void readBy(BodySink sink) {
    bodySink = sink;
    client.watch(sink::taken);
  }

  /** Reader of the body's stream; null while there is none. */
  BodySink bodySink() {
    return bodySink;
  }

  /** Length of all headers; the raw URI is one of them. */
  public int headBytes() {
    int bytes = 0;
    for (HttpHeader header : request.getHeaders()) {
      bytes += header.name().length() + header.value().length();
    }
    return bytes;
  }
}
