package aitta.client.transport;

import aitta.client.error.AnswerTooLargeException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Sends single requests to single nodes. Reuses connections. */
public final class HttpTransport {
  private static final byte[] NOTHING = {};

  private final HttpClient http;
  private final String token;
  private final int maxBytes;

  /**
   * @param token bearer token; null for none
   * @param maxBytes maximum size of an answer
   */
  public HttpTransport(HttpClient http, String token, int maxBytes) {
    this.http = http;
    this.token = token;
    this.maxBytes = maxBytes;
  }

  /**
   * Sends a request.
   *
   * @param limit time for the whole exchange, its body included
   * @return fails with the original exception, without wrappers
   */
  CompletableFuture<HttpReply> send(URI node, HttpCall call, Duration limit) {
    CompletableFuture<HttpReply> reply = new CompletableFuture<>();
    CompletableFuture<HttpResponse<HttpReply>> exchange =
        http.sendAsync(request(node, call), info -> body(call, info, reply));
    exchange.whenComplete(
        (answer, failure) -> {
          if (failure == null) {
            reply.complete(answer.body());
          } else if (!reply.completeExceptionally(unwrapped(failure))) {
            // Lines have begun, and the JDK may not tell them.
            reply.thenAccept(begun -> begun.lines().onError(unwrapped(failure)));
          }
        });
    reply.orTimeout(Math.max(1, limit.toMillis()), TimeUnit.MILLISECONDS);
    reply.whenComplete(
        (done, failure) -> {
          if (failure != null) {
            exchange.cancel(true);
          }
        });
    return reply;
  }

  /**
   * Reads the body into memory, or line by line if requested and available.
   *
   * @param reply completed here if lines follow. Else a break right behind the head would fail the
   *     request or the lines, by the order of the JDK's threads
   */
  private BodySubscriber<HttpReply> body(
      HttpCall call, ResponseInfo info, CompletableFuture<HttpReply> reply) {
    boolean isLines =
        info.headers().firstValue("Content-Type").filter(HttpCall.LINES::equals).isPresent();
    Supplier<AnswerTooLargeException> refusal =
        () -> new AnswerTooLargeException(call.what(), !call.isRead(), maxBytes);
    if (call.isScan() && info.statusCode() == 200 && isLines) {
      LineBody lines = new LineBody(maxBytes, refusal);
      HttpReply begun = new HttpReply(info.statusCode(), info.headers(), NOTHING, lines);
      if (!reply.complete(begun)) {
        lines.close(); // too late
      }
      return BodySubscribers.mapping(lines, same -> begun);
    }
    return BodySubscribers.mapping(
        new BoundedBody(info, maxBytes, refusal),
        bytes -> new HttpReply(info.statusCode(), info.headers(), bytes));
  }

  private HttpRequest request(URI node, HttpCall call) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(node + call.target()))
            .method(
                call.method(),
                call.body() == null
                    ? BodyPublishers.noBody()
                    : BodyPublishers.ofByteArray(call.body()));
    call.headers().forEach(request::header);
    if (token != null) {
      request.header("Authorization", "Bearer " + token);
    }
    return request.build();
  }

  static Throwable unwrapped(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}
