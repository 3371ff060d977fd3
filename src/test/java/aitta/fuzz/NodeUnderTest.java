package aitta.fuzz;

import static aitta.fuzz.FuzzTest.bytes;
import static aitta.fuzz.FuzzTest.text;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.redis.RespClient;
import aitta.server.node.ServingNode;
import aitta.testing.TestLimits;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node that receives raw HTTP requests. The strong bucket {@code redis-0} has one object of each
 * kind, named after that kind. In the eventual bucket {@code barn}, {@code rye} has two siblings.
 */
final class NodeUnderTest implements AutoCloseable {
  private static final Pattern LENGTH = Pattern.compile("\r\nContent-Length: (\\d+)");

  final ServingNode node;

  NodeUnderTest(Path home) throws IOException {
    node = new ServingNode(home);
    List<String> commands =
        List.of(
            "SET value 12",
            "HSET map a 1 b x c 3",
            "SADD set a b c",
            "ZADD ranking -inf a 0.5 b 0.5 c",
            "RPUSH list a b c",
            "XADD stream 1-1 a 1",
            "XADD stream 2-0 b 2",
            "XGROUP CREATE stream g 0",
            "XREADGROUP GROUP g anna STREAMS stream >");
    try (RespClient redis = new RespClient("127.0.0.1", node.redisPort)) {
      assertThat(redis.pipeline(commands).read(commands.size())).noneMatch(r -> r.startsWith("-"));
    }
    for (String key : List.of("rye", "rye", "oats")) {
      assertThat(accepts("PUT /v1/buckets/barn/keys/" + key + "\nAitta-Context: none", "1"))
          .isTrue();
    }
  }

  /** Sends a request as {@link #send} does, and returns whether it succeeded. */
  boolean accepts(String head, String body) throws IOException {
    return send(head, body).matches("(?s)HTTP/1.1 [23].*");
  }

  /**
   * Sends a request, and fails the test if the response reports an internal error.
   *
   * @param head the method and the target, followed by one line per header
   * @return the response, or only its head if the request might open a feed that stays open
   */
  String send(String head, String body) throws IOException {
    String request =
        (head + "\n")
                .replaceFirst("\n", " HTTP/1.1\nHost: localhost\nConnection: close\n")
                .replace("\n", "\r\n")
            + "Content-Length: %d\r\n\r\n%s".formatted(body.length(), body);
    StringBuilder response = new StringBuilder();
    try (Socket socket = new Socket("127.0.0.1", node.httpPort)) {
      socket.setSoTimeout(TestLimits.WAIT_MILLIS);
      socket.setSoLinger(true, 0); // Closed connections must not use up the ephemeral ports.
      socket.getOutputStream().write(bytes(request));
      if (head.toLowerCase(Locale.ROOT).matches("(?s).*(content-length|transfer-encoding).*")) {
        socket.shutdownOutput(); // Otherwise the node might wait for the rest of the body.
      }
      InputStream in = new BufferedInputStream(socket.getInputStream());
      for (int b = in.read(); b >= 0; b = response.indexOf("\r\n\r\n") < 0 ? in.read() : -1) {
        response.append((char) b);
      }
      // After a syntax error, the node closes the connection only when a timeout has passed.
      Matcher length = LENGTH.matcher(response);
      if (length.find()) {
        response.append(text(in.readNBytes(Integer.parseInt(length.group(1)))));
      } else if (!head.contains("wait") && !head.contains("%")) {
        response.append(text(in.readAllBytes()));
      }
    } catch (SocketException e) {
      // The node resets a connection whose request it refuses without reading all of it.
    }
    assertThat(response).doesNotStartWith("HTTP/1.1 500").doesNotContain("\"status\":500");
    return response.toString();
  }

  @Override
  public void close() throws IOException {
    node.close();
  }
}
