package aitta.multijvm.workload;

import aitta.server.frontend.redis.RespClient;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * A Redis client that connects again after the node has closed its connection. A running node does
 * that whenever it has been the Sentinel master and briefly reaches no majority.
 */
final class ReconnectingRedis implements AutoCloseable {
  /** The reply to a command whose connection was closed. */
  static final String CLOSED = "end";

  private final Supplier<RespClient> connect;
  private RespClient client;

  ReconnectingRedis(Supplier<RespClient> connect) {
    this.connect = connect;
  }

  String ask(String... words) {
    return pipeline(List.of(String.join(" ", words))).get(0);
  }

  /** Sends the commands once, and returns their replies. Throws if it cannot connect. */
  List<String> pipeline(List<String> commands) {
    if (client == null) {
      client = connect.get();
    }
    List<String> replies;
    try {
      replies = client.pipeline(commands).read(commands.size());
    } catch (UncheckedIOException e) {
      if (!(e.getCause() instanceof SocketException)) {
        throw e;
      }
      replies = Collections.nCopies(commands.size(), CLOSED);
    }
    if (replies.contains(CLOSED)) {
      close();
    }
    return replies;
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
