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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends one HTTP request to one node, without retries. Connections are reused. */
public final class HttpTransport {
  private static final byte[] NOTHING = {};

  private final HttpClient http;
  private final @Nullable String token;
  private final int maxBytes;
  private final AtomicReference<String> cluster = new AtomicReference<>();

  /**
   * Creates a transport.
   *
   * @param maxBytes the maximum size of a response body
   */
  public HttpTransport(HttpClient http, @Nullable String token, int maxBytes) {
    this.http = http;
    this.token = token;
    this.maxBytes = maxBytes;
  }

  /**
   * Sends this cluster id with all later requests, so that nodes of other clusters refuse them.
   *
   * @return false if the transport is already bound to another cluster, and remains so
   */
  boolean bindTo(@Nullable String id) {
    return id != null && (cluster.compareAndSet(null, id) || id.equals(cluster.get()));
  }

  /**
   * Sends a request.
   *
   * @param limit the timeout for the whole exchange, including the response body
   * @return a future of the response, which fails with the original, unwrapped exception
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
            // The reply is already being streamed. Pass the failure to its line reader, because the
            // JDK may not do so.
            reply.thenAccept(
                begun -> Objects.requireNonNull(begun.lines()).onError(unwrapped(failure)));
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
   * Returns a subscriber that reads the response body into memory. If the call asked for a stream
   * and the node sent one, the subscriber reads the body line by line instead.
   *
   * @param reply the future of the response, which this method completes at once for a stream. A
   *     disconnect right after the headers then always fails the stream rather than the request,
   *     regardless of thread timing.
   */
  private BodySubscriber<HttpReply> body(
      HttpCall call, ResponseInfo info, CompletableFuture<HttpReply> reply) {
    boolean isLines =
        info.headers().firstValue("Content-Type").filter(HttpCall.LINES::equals).isPresent();
    Supplier<AnswerTooLargeException> refusal =
        () -> new AnswerTooLargeException(call.describe(), !call.isRead(), maxBytes);
    if (call.isScan() && info.statusCode() == 200 && isLines) {
      LineBody lines = new LineBody(maxBytes, refusal);
      HttpReply begun = new HttpReply(info.statusCode(), info.headers(), NOTHING, lines);
      if (!reply.complete(begun)) {
        lines.close(); // The request has already timed out.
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
    if (cluster.get() != null) {
      request.header("Aitta-Cluster", cluster.get());
    }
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
