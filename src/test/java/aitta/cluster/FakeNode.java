package aitta.cluster;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;

/**
 * A lightweight process that starts, reports readiness and exits like a node, for testing the
 * cluster fixtures. It stores one file at {@code /kept}, probes a peer at {@code /reach/}, and
 * echoes the URI of any other request. Its class path contains only the test classes.
 */
final class FakeNode {
  private FakeNode() {}

  public static void main(String[] args) throws IOException {
    if (System.getenv("AITTA_CLUSTER") != null) {
      System.out.println("refused: AITTA_CLUSTER is set");
      System.exit(3);
    }
    // Without this hook, the JVM would exit with code 143 on SIGTERM.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> Runtime.getRuntime().halt(0)));
    InetAddress host = InetAddress.getByName(System.getenv("AITTA_HOST"));
    int peerPort = Integer.parseInt(System.getenv("AITTA_PORT"));
    // The peer port listens but never accepts a connection.
    ServerSocket peers = new ServerSocket(peerPort, 50, host);
    int httpPort = Integer.parseInt(System.getenv("AITTA_HTTP_PORT"));
    HttpServer server = HttpServer.create(new InetSocketAddress(host, httpPort), 50);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", FakeNode::echo);
    server.createContext("/kept", FakeNode::kept);
    server.createContext("/reach/", FakeNode::reach);
    server.start();
    System.out.println("serving, arguments " + String.join(" ", args) + ", peers at " + peers);
  }

  private static void echo(HttpExchange exchange) throws IOException {
    respond(exchange, 200, exchange.getRequestURI().toString());
  }

  private static void kept(HttpExchange exchange) throws IOException {
    Path file = Path.of(System.getenv("AITTA_DATA_DIR"), "kept");
    if (exchange.getRequestMethod().equals("PUT")) {
      Files.createDirectories(file.getParent());
      Files.write(file, exchange.getRequestBody().readAllBytes());
      respond(exchange, 204, "");
    } else {
      respond(exchange, Files.exists(file) ? 200 : 404, Files.exists(file) ? read(file) : "none");
    }
  }

  private static String read(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.UTF_8);
  }

  /**
   * Handles {@code /reach/host:port}, which reports whether a TCP connection to that address opens
   * within 500 ms.
   */
  private static void reach(HttpExchange exchange) throws IOException {
    String[] peer = exchange.getRequestURI().getPath().substring("/reach/".length()).split(":");
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(peer[0], Integer.parseInt(peer[1])), 500);
      respond(exchange, 200, "reached");
    } catch (IOException e) {
      respond(exchange, 503, e.toString());
    }
  }

  private static void respond(HttpExchange exchange, int status, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }
}
