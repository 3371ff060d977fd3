package aitta.server.frontend.http;

import aitta.server.frontend.http.message.ApiCall;
import aitta.server.frontend.http.message.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * One kind of resource: its path and its handler.
 *
 * @param template path, with {@code {name}} for a segment that may be anything
 * @param methods allowed beside OPTIONS
 * @param whenReady whether it is closed while the node is not ready
 * @param handler answers its requests
 */
record Resource(
    String template,
    List<String> segments,
    List<String> methods,
    boolean whenReady,
    Handler handler) {

  /** Answers the requests of a resource. */
  interface Handler {
    /**
     * Answers one request.
     *
     * @return fails with a {@link Refusal}, or with any other exception for a defect
     * @throws Refusal where the request is refused at once
     */
    CompletionStage<HttpResponse> answer(ApiCall call) throws Refusal;
  }

  /** Splits a path at its slashes; segments may be empty. */
  static List<String> cut(String path) {
    List<String> segments = new ArrayList<>(6);
    int start = 1;
    for (int slash = path.indexOf('/', start); slash >= 0; slash = path.indexOf('/', start)) {
      segments.add(path.substring(start, slash));
      start = slash + 1;
    }
    segments.add(path.substring(start));
    return segments;
  }

  /**
   * Matches a path with the template.
   *
   * @return the segment for each {@code {name}}; null where the path does not match
   */
  List<String> match(List<String> path) {
    if (path.size() != segments.size()) {
      return null;
    }
    List<String> captured = new ArrayList<>(2);
    for (int i = 0; i < segments.size(); i++) {
      if (segments.get(i).startsWith("{")) {
        captured.add(path.get(i));
      } else if (!segments.get(i).equals(path.get(i))) {
        return null;
      }
    }
    return captured;
  }
}
