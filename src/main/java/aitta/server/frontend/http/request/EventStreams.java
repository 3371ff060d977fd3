package aitta.server.frontend.http.request;

import aitta.server.frontend.http.response.Responses;
import aitta.server.frontend.http.syntax.MediaRanges;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Reports temporary failures to clients that read a feed as server-sent events. A browser's {@code
 * EventSource} treats any status other than 200 as final, but reconnects when a stream ends (HTML,
 * section 9.2.3).
 */
public final class EventStreams {
  public static final String TYPE = "text/event-stream";

  /** Asks the client to reconnect one second after the stream ends. */
  public static final ByteString RETRY = ByteString.fromString("retry: 1000\n\n");

  private static final String LINES = "application/x-ndjson";
  private static final Pattern FEED = Pattern.compile("/v1/buckets/[^/]+/changes");

  private EventStreams() {}

  /** Returns whether a request asks for a change feed in the server-sent events format. */
  private static boolean isRequested(String method, String path, @Nullable String accept) {
    return method.equals("GET")
        && FEED.matcher(path).matches()
        && TYPE.equals(MediaRanges.preferred(accept, LINES, TYPE));
  }

  /**
   * Replaces a 429 or 503 with {@link #retry} if the request asks for server-sent events. Returns
   * other responses unchanged.
   */
  public static HttpResponse retryIfTemporary(ApiCall call, HttpResponse response) {
    int status = response.status().intValue();
    boolean isTemporary = status == 429 || status == 503;
    if (!isTemporary || !isRequested(call.method(), call.target().path(), call.accept())) {
      return response;
    }
    return Responses.response(
        200, Responses.headers(), HttpEntities.create(ContentTypes.parse(TYPE), RETRY));
  }
}
