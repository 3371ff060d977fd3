package aitta.server.frontend.connection;

import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/**
 * Decides whether an HTTP layer holds no input or output of its client, so that it may serve
 * another one. A leftover byte would become part of the next client's request, which is known as
 * request smuggling (RFC 9112, section 11.2).
 *
 * <p>This class therefore parses no header itself. It accepts only a request and a response that
 * each passed in one piece, and that consist of exactly a head and the body that Pekko reports. A
 * head cannot end before the first empty line, so nothing can be left. After anything else, the
 * layer is never reusable again.
 *
 * <p>{@link #onResponse} may be called by any thread, and the other methods only by the layer.
 */
final class HttpExchange {
  /** Bounds the memory of an idle layer, whose parser still refers to its last input. */
  static final int MAX_REQUEST_BYTES = 16 << 10;

  private static final String HEAD_END = "\r\n\r\n";

  private record BodyLengths(int request, int response) {}

  private ByteString input; // null if nothing has arrived since the last response
  private volatile BodyLengths lengths; // null until there is a response that permits reuse
  private boolean isReusable = true;

  /** Records bytes that enter the layer. */
  void onInput(ByteString bytes) {
    isReusable &= input == null && bytes.size() <= MAX_REQUEST_BYTES;
    input = isReusable ? bytes : null;
  }

  /** Records a response before the layer renders it. */
  void onResponse(HttpRequest request, HttpResponse response) {
    if (request.entity() instanceof HttpEntity.Strict received
        && response.entity() instanceof HttpEntity.Strict sent
        && request.getHeader("expect").isEmpty()) {
      boolean isHead = request.method().equals(HttpMethods.HEAD);
      lengths = new BodyLengths(received.getData().size(), isHead ? 0 : sent.getData().size());
    }
  }

  /** Records bytes that leave the layer, and returns whether the layer is now empty. */
  boolean onOutput(ByteString bytes) {
    BodyLengths bodies = lengths;
    isReusable &=
        input != null
            && bodies != null
            && isOneMessage(input, bodies.request(), HttpExchange::isPlainText)
            && isOneMessage(bytes, bodies.response(), HttpExchange::staysOpen);
    input = null;
    lengths = null;
    return isReusable;
  }

  /**
   * Returns whether the head consists of printable ASCII and CRLF. A bare LF could end it early,
   * and other bytes can corrupt the cache of Pekko's header parser.
   */
  private static boolean isPlainText(String head) {
    char previous = ' ';
    for (int i = 0; i < head.length(); i++) {
      char one = head.charAt(i);
      boolean isExpected = previous == '\r' ? one == '\n' : one == '\r' || one >= ' ' && one <= '~';
      if (!isExpected) {
        return false;
      }
      previous = one;
    }
    return true;
  }

  /** Pekko announces each decision to close in the rendered head, whatever the reason was. */
  private static boolean staysOpen(String head) {
    return !head.contains("\nConnection:");
  }

  private static boolean isOneMessage(ByteString bytes, int bodyLength, Predicate<String> head) {
    String text = bytes.take(bytes.size() - bodyLength).decodeString(StandardCharsets.ISO_8859_1);
    return text.endsWith(HEAD_END)
        && text.indexOf(HEAD_END) == text.length() - HEAD_END.length()
        && head.test(text);
  }
}
