package aitta.cluster;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * An HTTP proxy in front of a node, which handles each request as the next step of a script says.
 * After the last step it responds with 503, so a client must fail over to another node.
 */
public final class FaultyProxy implements AutoCloseable {
  private static final List<String> REQUEST_HEADERS =
      List.of("Authorization", "Content-Type", "Idempotency-Key", "If-Match", "If-None-Match");

  /** What the proxy does with one request. */
  public sealed interface Step {}

  /** Runs an action, then forwards the request and returns the node's response. */
  public record Forward(Runnable before) implements Step {
    public Forward() {
      this(() -> {});
    }
  }

  /** Forwards the request, but responds with 503 although the node has executed it. */
  public record LoseResponse() implements Step {}

  /** Forwards a feed until it has caught up, then aborts the connection in the middle of a line. */
  public record AbortFeed() implements Step {}

  private final HttpClient client;
  private final String nodeUrl;
  private final Queue<Step> script;
  private final HttpServer server;

  public FaultyProxy(HttpClient client, String nodeUrl, Step... script) throws IOException {
    this.client = client;
    this.nodeUrl = nodeUrl;
    this.script = new ConcurrentLinkedQueue<>(List.of(script));
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  public boolean hasRunAllSteps() {
    return script.isEmpty();
  }

  private void handle(HttpExchange exchange) throws IOException {
    Step step = script.poll();
    String target = exchange.getRequestURI().toString();
    byte[] body = exchange.getRequestBody().readAllBytes();
    if (step instanceof Forward forward) {
      forward.before().run();
      HttpResponse<byte[]> response = forward(exchange, target, body);
      copyHeaders(response, exchange);
      int length = response.body().length;
      exchange.sendResponseHeaders(response.statusCode(), length == 0 ? -1 : length);
      if (length > 0) {
        exchange.getResponseBody().write(response.body());
      }
    } else if (step instanceof AbortFeed) {
      HttpResponse<byte[]> response =
          forward(exchange, target.replaceFirst("&wait=\\w+", ""), body);
      copyHeaders(response, exchange);
      exchange.sendResponseHeaders(response.statusCode(), 0);
      exchange.getResponseBody().write(response.body());
      exchange.getResponseBody().write("{\"key\":\"ha".getBytes(StandardCharsets.UTF_8));
      exchange.getResponseBody().flush();
      throw new IOException("this exception makes the server close the connection");
    } else {
      if (step instanceof LoseResponse) {
        forward(exchange, target, body);
      }
      exchange.sendResponseHeaders(503, -1);
    }
    exchange.close();
  }

  private static void copyHeaders(HttpResponse<?> response, HttpExchange exchange) {
    for (String name : List.of("Aitta-Context", "Content-Type", "ETag")) {
      response
          .headers()
          .firstValue(name)
          .ifPresent(value -> exchange.getResponseHeaders().add(name, value));
    }
  }

  private HttpResponse<byte[]> forward(HttpExchange exchange, String target, byte[] body)
      throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(nodeUrl + target))
            .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
    for (String name : REQUEST_HEADERS) {
      exchange
          .getRequestHeaders()
          .getOrDefault(name, List.of())
          .forEach(value -> request.header(name, value));
    }
    try {
      return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the proxy was interrupted while it forwarded " + target, e);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
