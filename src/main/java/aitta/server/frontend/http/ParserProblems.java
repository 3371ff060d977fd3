package aitta.server.frontend.http;

import aitta.api.Problem;
import aitta.api.ProblemType;
import aitta.server.frontend.http.response.Problems;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.http.ParsingErrorHandler;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.http.scaladsl.model.StatusCode;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Builds problem documents for requests that Pekko's parser rejects before any handler sees them.
 * Pekko instantiates this class by reflection, as configured in {@code aitta-http.conf}. The
 * connection closes after the response, because the parser cannot tell where the next request
 * starts.
 */
public final class ParserProblems extends ParsingErrorHandler {
  /**
   * How long the connection stays open after the response has been sent. Pekko discards incoming
   * bytes meanwhile. Without this delay, a client that is still writing would see a TCP reset
   * instead of the response.
   */
  private static final Duration LINGERING = Duration.ofMillis(500);

  @Override
  public HttpResponse handle(
      StatusCode status, ErrorInfo error, LoggingAdapter log, ServerSettings settings) {
    HttpResponse response =
        Problems.response(
            problem(status.intValue(), error.summary(), settings.parserSettings().maxUriLength()),
            List.of());
    HttpEntity.Strict strict = (HttpEntity.Strict) response.entity();
    Source<ByteString, ?> late =
        Source.tick(LINGERING, LINGERING, ByteString.emptyByteString()).take(1);
    Source<ByteString, ?> bytes = Source.single(strict.getData()).concat(late);
    return response.withEntity(
        HttpEntities.create(strict.getContentType(), strict.getData().size(), bytes));
  }

  /**
   * Translates a parser error into a problem document. Pekko reports some errors as 400 that
   * deserve a more specific status, and only the error text distinguishes them.
   *
   * @param status the status code that Pekko proposes
   * @param summary Pekko's description of the error
   */
  static Problem problem(int status, String summary, int maxUriLength) {
    String detail = summary.isEmpty() ? "the HTTP request is malformed" : summary;
    switch (status) {
      case 414:
        return Problem.of(
            ProblemType.URI_TOO_LONG,
            "the URI is longer than the limit of " + maxUriLength + " bytes");
      case 431:
        return Problem.of(ProblemType.HEADERS_TOO_LARGE, detail);
      case 501:
        return Problem.of(
            ProblemType.NOT_IMPLEMENTED,
            "unsupported HTTP method; use GET, HEAD, PUT, POST, DELETE or OPTIONS");
      case 505:
        return Problem.of(
            ProblemType.VERSION_NOT_SUPPORTED,
            "unsupported HTTP version; use HTTP/1.1 or HTTP/1.0");
      default:
        if (summary.startsWith("HTTP message contains more than the configured limit")) {
          return Problem.of(ProblemType.HEADERS_TOO_LARGE, detail);
        }
        if (summary.contains("Transfer-Encoding") || summary.startsWith("CONNECT requests")) {
          return Problem.of(ProblemType.NOT_IMPLEMENTED, detail);
        }
        return Problem.of(ProblemType.INVALID_REQUEST, detail);
    }
  }
}
