package aitta.server.frontend.http;

import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.request.CorsPolicy;
import aitta.server.frontend.http.request.EventStreams;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.syntax.RequestId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.DateTime;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/**
 * The request line and headers of a request whose connection has no HTTP layer. This class lets an
 * overloaded node refuse the request cheaply. Materializing a layer takes milliseconds on a cold
 * JVM, so a burst of a thousand clients would otherwise wait for seconds only to be refused.
 *
 * @param head the request line and headers, decoded as ISO 8859-1
 */
record UnparsedRequest(String head) {
  private static final Pattern QUERY = Pattern.compile("[^ ]* [^ ?]*\\?([^ ]*)");
  private static final Pattern METHOD_AND_PATH = Pattern.compile("([^ ]*) ([^ ?]*)");
  private static final Pattern ACCEPT = header("Accept");
  private static final Pattern ID = header("X-Request-Id");
  private static final Pattern TRACEPARENT = header("traceparent");
  private static final Pattern ORIGIN = header("Origin");
  private static final Pattern REQUEST_METHOD = header(CorsPolicy.REQUEST_METHOD);

  private static Pattern header(String name) {
    return Pattern.compile("\n" + name + ":([^\r\n]*)", Pattern.CASE_INSENSITIVE);
  }

  /** Returns how long the request may wait for admission; see {@link ApiCall#maxWait}. */
  Duration maxWait(Duration defaultTimeout) {
    Matcher query = QUERY.matcher(head);
    return ApiCall.maxWait(query.lookingAt() ? query.group(1) : null, defaultTimeout);
  }

  /** Returns whether the request asks for a change feed in the server-sent events format. */
  boolean isEventStream() {
    Matcher line = METHOD_AND_PATH.matcher(head);
    return line.lookingAt()
        && EventStreams.isRequested(line.group(1), line.group(2), value(ACCEPT));
  }

  /** Returns the Origin header, or null if it is absent. */
  String origin() {
    return value(ORIGIN);
  }

  /** Returns whether this is a CORS preflight request. */
  boolean isPreflight() {
    return head.startsWith("OPTIONS ") && value(REQUEST_METHOD) != null;
  }

  /**
   * A pre-rendered response, without the per-request headers. The response is built at startup.
   * Otherwise its classes would be loaded during an overload, when loading is too slow.
   *
   * @param head the status line and headers, each terminated by CRLF
   */
  record Prepared(int status, String head, ByteString body) {
    public static Prepared of(Refusal refusal) {
      return of(Problems.response(refusal));
    }

    public static Prepared of(HttpResponse answer) {
      ByteString body = ((HttpEntity.Strict) answer.entity()).getData();
      StringBuilder head = new StringBuilder("HTTP/1.1 " + answer.status() + "\r\n");
      answer.getHeaders().forEach(header -> append(head, header.name(), header.value()));
      if (answer.status().allowsEntity()) {
        append(head, "Content-Type", answer.entity().getContentType().toString());
        append(head, "Content-Length", Integer.toString(body.size()));
      }
      return new Prepared(answer.status().intValue(), head.toString(), body);
    }
  }

  /**
   * Renders the complete HTTP response to this request.
   *
   * @param isLast whether to add {@code Connection: close}
   */
  ByteString answer(Prepared refusal, List<HttpHeader> corsHeaders, boolean isLast) {
    RequestId id = RequestId.of(value(ID), value(TRACEPARENT));
    StringBuilder text = new StringBuilder(refusal.head());
    if (isLast) {
      append(text, "Connection", "close");
    }
    corsHeaders.forEach(header -> append(text, header.name(), header.value()));
    append(text, "X-Request-Id", id.id());
    if (id.traceparent() != null) {
      append(text, "traceparent", id.traceparent());
    }
    append(text, "Date", DateTime.now().toRfc1123DateTimeString());
    ByteString bytes = ByteString.fromString(text + "\r\n", StandardCharsets.ISO_8859_1);
    return head.startsWith("HEAD ") ? bytes : bytes.concat(refusal.body());
  }

  private static void append(StringBuilder text, String name, String value) {
    text.append(name).append(": ").append(value).append("\r\n");
  }

  private String value(Pattern header) {
    Matcher found = header.matcher(head);
    return found.find() ? found.group(1).strip() : null;
  }
}
