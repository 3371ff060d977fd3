package aitta.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * An HTTP server on the loopback interface that returns scripted responses and records the requests
 * it receives.
 */
public final class ScriptedNode implements AutoCloseable {
  static {
    // Without TCP_NODELAY, each response on a reused connection waits 40 ms for a delayed ACK.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<RecordedRequest> requests = new CopyOnWriteArrayList<>();
  private volatile Function<RecordedRequest, ScriptedResponse> script;
  private final AtomicInteger probes = new AtomicInteger();
  private volatile Supplier<ScriptedResponse> health = () -> ScriptedResponse.of(200);

  /** A request that the node has received. */
  public record RecordedRequest(
      String method, String target, Map<String, String> headers, byte[] body) {
    public String header(String name) {
      return headers.get(name.toLowerCase(Locale.ROOT));
    }

    public String text() {
      return new String(body, StandardCharsets.UTF_8);
    }

    public String path() {
      return target.contains("?") ? target.substring(0, target.indexOf('?')) : target;
    }

    public String line() {
      return method + " " + target;
    }
  }

  /**
   * A scripted response.
   *
   * @param status the HTTP status, or 0 to close the connection without responding
   */
  public record ScriptedResponse(int status, Map<String, String> headers, byte[] body) {
    public static final ScriptedResponse DISCONNECT = of(0);

    public static ScriptedResponse of(int status) {
      return new ScriptedResponse(status, Map.of(), new byte[0]);
    }

    public static ScriptedResponse json(int status, String json) {
      return of(status).with("Content-Type", "application/json").body(json);
    }

    public static ScriptedResponse problem(int status, String name) {
      return of(status)
          .with("Content-Type", "application/problem+json")
          .body(
              "{\"type\":\"/problems/%s\",\"title\":\"T\",\"status\":%d,\"detail\":\"D\"}"
                  .formatted(name, status));
    }

    public ScriptedResponse with(String header, String value) {
      Map<String, String> more = new LinkedHashMap<>(headers);
      more.put(header, value);
      return new ScriptedResponse(status, more, body);
    }

    public ScriptedResponse body(String text) {
      return body(text.getBytes(StandardCharsets.UTF_8));
    }

    public ScriptedResponse body(byte[] bytes) {
      return new ScriptedResponse(status, headers, bytes);
    }
  }

  public ScriptedNode(Function<RecordedRequest, ScriptedResponse> script) {
    this.script = script;
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 64);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext("/", this::answer);
    server.setExecutor(threads);
    server.start();
  }

  /** Creates a node that returns these responses in order and then repeats the last one. */
  public static ScriptedNode answering(ScriptedResponse... responses) {
    int[] at = {0};
    return new ScriptedNode(ignored -> {
      synchronized (at) {
        return responses[Math.min(at[0]++, responses.length - 1)];
      }
    });
  }

  public void script(Function<RecordedRequest, ScriptedResponse> other) {
    script = other;
  }

  public String url() {
    return "http://" + address();
  }

  public String address() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  public List<RecordedRequest> requests() {
    return requests;
  }

  public List<String> lines() {
    return requests.stream().map(RecordedRequest::line).toList();
  }

  /** Sets the response to health probes, which are only counted, and do not reach the script. */
  void health(Supplier<ScriptedResponse> response) {
    health = response;
  }

  int probes() {
    return probes.get();
  }

  /** Blocks a script until the node is closed. */
  static ScriptedResponse neverRespond() {
    while (!Thread.currentThread().isInterrupted()) {
      LockSupport.park();
    }
    return ScriptedResponse.DISCONNECT;
  }

  private ScriptedResponse respondTo(RecordedRequest request) {
    if (request.path().endsWith("/health/serving")) {
      probes.incrementAndGet();
      return health.get();
    }
    requests.add(request);
    return script.apply(request);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      Map<String, String> headers =
          exchange.getRequestHeaders().entrySet().stream()
              .collect(
                  Collectors.toMap(
                      header -> header.getKey().toLowerCase(Locale.ROOT),
                      header -> String.join(", ", header.getValue())));
      RecordedRequest request =
          new RecordedRequest(
              exchange.getRequestMethod(),
              exchange.getRequestURI().toString(),
              headers,
              exchange.getRequestBody().readAllBytes());
      ScriptedResponse answer = respondTo(request);
      if (answer.status() == 0) {
        return; // Closing the exchange without a response drops the connection.
      }
      answer.headers().forEach(exchange.getResponseHeaders()::add);
      int length = answer.body().length;
      exchange.sendResponseHeaders(answer.status(), length == 0 ? -1 : length);
      try (OutputStream out = exchange.getResponseBody()) {
        out.write(answer.body());
      }
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
