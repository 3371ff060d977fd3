package aitta.server.frontend.http.syntax;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a request in logs. The id is the client's {@code X-Request-Id} if that is short and
 * printable, and a random id otherwise. The record also holds the client's W3C trace context.
 */
public record RequestId(String id, @Nullable String traceparent) {
  private static final int LONGEST = 128;
  private static final Pattern TRACEPARENT =
      Pattern.compile("[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}(-[!-~]{0,64})?");

  /**
   * Creates the id from the X-Request-Id and traceparent headers, each of which may be null. An
   * invalid value is treated as absent.
   */
  public static RequestId of(@Nullable String id, @Nullable String traceparent) {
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

  public @Nullable HttpHeader traceHeader() {
    return traceparent == null ? null : RawHeader.create("traceparent", traceparent);
  }

  @Override
  public String toString() {
    return traceparent == null ? id : id + " (traceparent " + traceparent + ")";
  }
}
