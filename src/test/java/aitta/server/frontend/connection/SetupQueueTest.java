package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.config.TimeFactor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SetupQueueTest {
  @Test
  void crowdOfSilentClientsTakesFewDispatcherTasksAndOnlyItsFirstAreSetUp() throws IOException {
    Queue<Runnable> dispatcher = new ArrayDeque<>();
    SetupQueue setups =
        new SetupQueue(dispatcher::add, new AdmissionQueue(task -> {}, task -> {}, () -> 0, 1, 1));
    int eager = SetupQueue.CONCURRENCY + SetupQueue.LONG;
    List<ClientConnection> crowd = new ArrayList<>();
    List<ClientConnection> served = new ArrayList<>();
    try (Selector selector = Selector.open();
        ServerSocketChannel peer = ServerSocketChannel.open()) {
      peer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 2 * eager);
      for (int i = 0; i < eager + 10; i++) {
        SocketChannel channel = SocketChannel.open(peer.getLocalAddress());
        channel.configureBlocking(false);
        ClientConnection client =
            new ClientConnection(
                channel,
                channel.register(selector, 0),
                new PauseDetector(() -> 0, TimeFactor.ONE),
                TimeFactor.ONE);
        crowd.add(client);
        setups.addEagerly(client, () -> served.add(client));
      }
      crowd.get(0).close();
      crowd.get(eager - 1).close();

      while (!dispatcher.isEmpty()) {
        assertThat(dispatcher).hasSizeLessThanOrEqualTo(SetupQueue.CONCURRENCY);
        dispatcher.remove().run();
      }

      assertThat(served).isEqualTo(crowd.subList(1, eager - 1));
    } finally {
      crowd.forEach(ClientConnection::close);
    }
  }
}
