package aitta.server.http.message;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.DateTime;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/**
 * First request of a connection that has no HTTP layer yet. Making one takes milliseconds on a
 * fresh node, so a thousand clients that come at once would wait for seconds only to be refused.
 *
 * @param head request line and headers, in ISO 8859-1
 */
public record UnparsedRequest(String head) {
  private static final Pattern QUERY = Pattern.compile("[^ ]* [^ ?]*\\?([^ ]*)");
  private static final Pattern ID = header("X-Request-Id");
  private static final Pattern TRACEPARENT = header("traceparent");

  private static Pattern header(String name) {
    return Pattern.compile("\n" + name + ":([^\r\n]*)", Pattern.CASE_INSENSITIVE);
  }

  /** See {@link ApiCall#patience}. */
  public Duration patience(Duration defaultTimeout) {
    Matcher query = QUERY.matcher(head);
    return ApiCall.patience(query.lookingAt() ? query.group(1) : null, defaultTimeout);
  }

  /** Bytes of an answer that ends the connection. */
  public ByteString answer(Refusal refusal) {
    RequestId id = RequestId.of(value(ID), value(TRACEPARENT));
    HttpResponse answer = Problems.answer(refusal).addHeader(id.header());
    answer = id.traceHeader() == null ? answer : answer.addHeader(id.traceHeader());
    ByteString body = ((HttpEntity.Strict) answer.entity()).getData();
    StringBuilder text = new StringBuilder("HTTP/1.1 " + answer.status());
    for (HttpHeader header : answer.getHeaders()) {
      text.append("\r\n").append(header.name()).append(": ").append(header.value());
    }
    text.append("\r\nDate: ").append(DateTime.now().toRfc1123DateTimeString());
    text.append("\r\nContent-Type: ").append(answer.entity().getContentType());
    text.append("\r\nContent-Length: ").append(body.size());
    text.append("\r\nConnection: close\r\n\r\n");
    ByteString bytes = ByteString.fromString(text.toString(), StandardCharsets.ISO_8859_1);
    return head.startsWith("HEAD ") ? bytes : bytes.concat(body);
  }

  private String value(Pattern header) {
    Matcher found = header.matcher(head);
    return found.find() ? found.group(1).strip() : null;
  }
}
