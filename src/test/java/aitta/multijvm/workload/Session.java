package aitta.multijvm.workload;

import aitta.cluster.RawHttpConnection;
import aitta.cluster.Reply;
import aitta.cluster.TestNode;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** One worker's keep-alive HTTP connections, one per node. Not thread-safe. */
public final class Session implements AutoCloseable {
  private final Map<TestNode, RawHttpConnection> connections = new HashMap<>();
  private final Duration limit;

  public Session() {
    this(TestLimits.WAIT);
  }

  /** Creates a session that waits at most {@code limit} for each response. */
  public Session(Duration limit) {
    this.limit = limit;
  }

  /**
   * Sends one request over the connection to {@code node} and waits for the response.
   *
   * @throws IOException if there was no response; the request is not retried
   */
  public Reply exchange(TestNode node, String method, String path, byte[] body, String... headers)
      throws IOException {
    RawHttpConnection connection = connections.get(node);
    if (connection == null) {
      connection = node.connect(limit);
      connections.put(node, connection);
    }
    try {
      Reply reply = connection.exchange(method, path, body, headers);
      if (reply.header("Connection").orElse("").equalsIgnoreCase("close")) {
        drop(node);
      }
      return reply;
    } catch (IOException e) {
      drop(node);
      throw e;
    }
  }

  private void drop(TestNode node) throws IOException {
    connections.remove(node).close();
  }

  @Override
  public void close() throws IOException {
    for (RawHttpConnection connection : connections.values()) {
      connection.close();
    }
  }
}
