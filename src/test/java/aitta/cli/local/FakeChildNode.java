package aitta.cli.local;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A fake node for local cluster tests. It reads the node's environment, serves the readiness
 * endpoint and writes a log.
 */
final class FakeChildNode {
  private static final int PROBES_UNTIL_READY = 3;

  private FakeChildNode() {}

  /**
   * Runs the fake node or, with {@code --again}, asks the cluster process to restart it.
   *
   * @param args {@code n2=die} makes n2 exit immediately with code 3; {@code n2=hang} makes n2 hang
   *     on SIGTERM
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    String id = System.getenv("AITTA_NODE_ID");
    List<String> arguments = Arrays.asList(args);
    if (arguments.contains("--again")) {
      int http = Integer.parseInt(System.getenv("AITTA_HTTP_PORT"));
      NodePlan node = new NodePlan(id, 0, http, Path.of(System.getenv("AITTA_DATA_DIR")), false);
      Integer done = new StartRequest(node).sendToCluster(null, System.out);
      if (done != null) {
        System.exit(done);
      }
      new StartRequest(node).printWhenReady(null, System.out);
    }
    ParentWatch.start(System.in);
    log("started");
    if (arguments.contains(id + "=die")) {
      log("cannot continue");
      System.out.println("WARN cannot continue");
      System.exit(3);
    }
    CountDownLatch never = new CountDownLatch(1);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              if (arguments.contains(id + "=hang")) {
                hang(never);
              }
              log("stopped in order");
            }));
    serve();
    never.await();
  }

  private static void hang(CountDownLatch never) {
    try {
      never.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void serve() throws IOException {
    AtomicInteger probes = new AtomicInteger();
    int port = Integer.parseInt(System.getenv("AITTA_HTTP_PORT"));
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
    server.createContext(
        "/health/ready",
        exchange -> {
          boolean ready = probes.incrementAndGet() > PROBES_UNTIL_READY;
          byte[] body = "{\"detail\":\"joining\"}".getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(ready ? 200 : 503, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
  }

  private static void log(String line) {
    try {
      Files.writeString(
          Path.of(System.getenv("AITTA_LOG_FILE")),
          line + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
