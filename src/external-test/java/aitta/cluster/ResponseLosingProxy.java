package aitta.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * An HTTP proxy in front of a node, for concurrent clients. When the node acknowledges a write to a
 * marked key, the proxy removes the mark and closes the connection without a response.
 */
public final class ResponseLosingProxy implements AutoCloseable {
  private static final Set<String> CONNECTION_HEADERS =
      Set.of("connection", "content-length", "host", "transfer-encoding");

  private final HttpClient client;
  private final String nodeUrl;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Set<String> marked = ConcurrentHashMap.newKeySet();

  public ResponseLosingProxy(HttpClient client, String nodeUrl) throws IOException {
    this.client = client;
    this.nodeUrl = nodeUrl;
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Marks a key, whose name must not occur in the path or body of other requests. */
  public void loseNextResponse(String key) {
    marked.add(key);
  }

  public boolean hasLostResponse(String key) {
    return !marked.contains(key);
  }

  private void handle(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(nodeUrl + exchange.getRequestURI()))
            .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
    exchange.getRequestHeaders().entrySet().stream()
        .filter(header -> isEndToEnd(header.getKey()))
        .forEach(header -> request.header(header.getKey(), header.getValue().get(0)));
    HttpResponse<byte[]> response =
        client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray()).join();

    String text = exchange.getRequestURI() + new String(body, UTF_8);
    boolean isAcknowledged =
        !exchange.getRequestMethod().equals("GET") && response.statusCode() <= 300;
    if (isAcknowledged && marked.removeIf(text::contains)) {
      throw new IOException("this exception makes the server close the connection");
    }
    response.headers().map().entrySet().stream()
        .filter(header -> isEndToEnd(header.getKey()))
        .forEach(header -> exchange.getResponseHeaders().put(header.getKey(), header.getValue()));
    int length = response.body().length;
    try (exchange) {
      exchange.sendResponseHeaders(response.statusCode(), length == 0 ? -1 : length);
      if (length > 0) {
        exchange.getResponseBody().write(response.body());
      }
    }
  }

  private static boolean isEndToEnd(String header) {
    return !CONNECTION_HEADERS.contains(header.toLowerCase(Locale.ROOT));
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
