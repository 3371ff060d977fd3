package aitta.server.support.internals;

import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class OutboundConnectionsTest {
  /**
   * With these settings, Artery retries the handshake indefinitely, so only the idle timeout can
   * close the connection.
   */
  private static final String CONFIG =
      """
      pekko.loglevel = ERROR
      pekko.actor.provider = remote
      pekko.remote.artery {
        canonical { hostname = "127.0.0.1", port = 0 }
        advanced {
          stop-idle-outbound-after = 2s
          handshake-retry-interval = 300ms
          handshake-timeout = 1h
        }
      }
      """;

  @Test
  void connectionThatIsMarkedIdleIsClosedAndReplaced() throws IOException {
    ActorSystem system =
        ActorSystem.create(
            "a", ConfigFactory.parseString(CONFIG).withFallback(ConfigFactory.load()));
    try (ServerSocket silentPeer = new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"))) {
      silentPeer.setSoTimeout(100);
      Address peer = new Address("pekko", "b", "127.0.0.1", silentPeer.getLocalPort());
      Runnable send = () -> system.actorSelection(peer + "/user/x").tell("x", ActorRef.noSender());
      OutboundConnections connections = new OutboundConnections(system);
      try (Socket control = acceptWhileSending(silentPeer, send);
          Socket ordinary = acceptWhileSending(silentPeer, send)) {
        await()
            .pollInterval(Duration.ofMillis(10))
            .until(() -> {
              connections.markIdle(peer);
              return isClosed(control) && isClosed(ordinary);
            });
      }
      acceptWhileSending(silentPeer, send).close();
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }

  /** Keeps sending, because Artery drops a message that reaches a stream while it stops. */
  private static Socket acceptWhileSending(ServerSocket peer, Runnable send) {
    return await()
        .ignoreException(SocketTimeoutException.class)
        .until(
            () -> {
              send.run();
              return peer.accept();
            },
            Socket::isConnected);
  }

  private static boolean isClosed(Socket socket) {
    try {
      socket.setSoTimeout(1);
      socket.getInputStream().readAllBytes();
      return true;
    } catch (SocketTimeoutException stillOpen) {
      return false;
    } catch (IOException reset) {
      return true;
    }
  }
}
