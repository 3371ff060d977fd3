package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.RawHttpConnection;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.server.frontend.redis.RespClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that clients cannot take the file descriptors that storage needs. */
@AcceptanceTest
@Tag("extended")
class LeakedConnectionsIT {
  private static final int DESCRIPTORS = 1024;
  private static final int LEAKED = 1100;

  /** This many values of 1 MiB fill several segments of the journal, which are new files. */
  private static final int VALUES = 40;

  @Test
  void storageKeepsWorkingWhileClientsLeakMoreConnectionsThanThereAreDescriptors()
      throws IOException {
    List<Socket> leaked = new ArrayList<>();
    try (TestCluster cluster =
        TestCluster.of("leaked-connections", 1).openFiles(DESCRIPTORS).start()) {
      TestNode node = cluster.node(0);
      String logOfStart = node.logSinceStart();
      int[] ports = {URI.create(node.url()).getPort(), node.redisPort(), node.redisClusterPort()};
      // The leak has its own address, and so its own tenant. A full port without idle connections
      // would otherwise dismiss the connections below, which are that tenant's newest.
      InetAddress leaker = InetAddress.getByName("127.0.0.2");
      for (int i = 0; i < LEAKED; i++) {
        leaked.add(new Socket(node.host(), ports[i % ports.length], leaker, 0));
      }

      // Each of these connections is accepted after all the leaked ones of its port.
      try (RespClient redis = node.redis();
          RespClient ofCluster = node.redisCluster();
          RawHttpConnection http = node.connect()) {
        assertThat(redis.ask("SET", "a", "1")).isEqualTo("+OK");
        assertThat(ofCluster.ask("SET", "a", "1")).isEqualTo("+OK");
        for (int i = 0; i < VALUES; i++) {
          http.exchange("PUT", Paths.key("b", "k" + i), new byte[1 << 20]).expect(204);
        }
      }

      assertThat(node.logSinceStart().substring(logOfStart.length()))
          .doesNotContainIgnoringCase("Too many open files", "restart", "ERROR");
    } finally {
      for (Socket socket : leaked) {
        socket.close();
      }
    }
  }
}
