package aitta.server.frontend.http.syntax;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Identifies a request in logs: by the client's own {@code X-Request-Id} where it is printable and
 * short, else by a new one. Includes the client's W3C trace context.
 */
public record RequestId(String id, String traceparent) {
  private static final int LONGEST = 128;
  private static final Pattern TRACEPARENT =
      Pattern.compile("[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}(-[!-~]{0,64})?");

  /**
   * Takes or makes an id.
   *
   * @param id as sent; null for none
   * @param traceparent as sent; null for none
   */
  public static RequestId of(String id, String traceparent) {
    return new RequestId(
        id != null && isPrintable(id) ? id : fresh(),
        traceparent != null && TRACEPARENT.matcher(traceparent).matches() ? traceparent : null);
  }

  private static boolean isPrintable(String id) {
    return !id.isEmpty()
        && id.length() <= LONGEST
        && id.chars().allMatch(one -> one > ' ' && one <= '~');
  }

  private static String fresh() {
    return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
  }

  public HttpHeader header() {
    return RawHeader.create("X-Request-Id", id);
  }

  /** Trace context to return; null where the client sent none. */
  public HttpHeader traceHeader() {
    return traceparent == null ? null : RawHeader.create("traceparent", traceparent);
  }

  /** Text for log lines. */
  @Override
  public String toString() {
    return traceparent == null ? id : id + " (traceparent " + traceparent + ")";
  }
}
