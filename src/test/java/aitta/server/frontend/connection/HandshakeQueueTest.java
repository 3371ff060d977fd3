package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.server.frontend.http.TestHttpServer;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a queue with one permit on real sockets, with an echo server in place of TLS. */
class HandshakeQueueTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration MOMENT = Duration.ofMillis(200);

  /** The server does not respond to this byte, as if the client's first message were incomplete. */
  private static final int INCOMPLETE = 0;

  private static final int COMPLETE = 1;

  private final List<Integer> startedPorts = new CopyOnWriteArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();
  private HandshakeQueue queue;
  private ClientPort port;

  private void bind(Duration maxWait, Duration maxHold) {
    queue = new HandshakeQueue(this::echo, 1, maxWait, maxHold);
    ClientPort.Limits limits =
        new ClientPort.Limits(100, HOUR, HOUR, TestLimits.NODE, System::nanoTime, () -> 0);
    port =
        ClientPort.bind(TestHttpServer.SYSTEM, new InetSocketAddress("127.0.0.1", 0), limits, queue)
            .toCompletableFuture()
            .join();
  }

  private Flow<ByteString, ByteString, ?> echo(ClientConnection client) {
    startedPorts.add(client.address().getPort());
    return Flow.of(ByteString.class).filter(bytes -> bytes.contains((byte) COMPLETE));
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket("127.0.0.1", port.address().getPort());
    sockets.add(socket);
    socket.setSoTimeout(TestLimits.WAIT_MILLIS);
    return socket;
  }

  private Socket holdThePermit() throws IOException {
    Socket socket = connect();
    socket.getOutputStream().write(INCOMPLETE);
    await().until(() -> startedPorts.contains(socket.getLocalPort()));
    return socket;
  }

  private Socket enqueue(int input) throws IOException {
    int before = queue.size();
    Socket socket = connect();
    socket.getOutputStream().write(input);
    await().until(() -> queue.size() > before);
    return socket;
  }

  private void expectHandshake() throws IOException {
    Socket socket = connect();
    socket.getOutputStream().write(COMPLETE);
    assertThat(socket.getInputStream().read()).isEqualTo(COMPLETE);
  }

  @AfterEach
  void close() throws IOException {
    assertThat(port.close()).succeedsWithin(TestLimits.WAIT);
    assertThat(queue.size()).isZero();
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @Test
  void startsTheNewestFirstAndSkipsAClientThatHasClosed() throws IOException {
    bind(HOUR, HOUR);
    Socket holder = holdThePermit();
    Socket older = enqueue(INCOMPLETE);
    Socket newer = enqueue(INCOMPLETE);
    Socket closed = enqueue(COMPLETE);
    closed.shutdownOutput();
    assertThat(closed.getInputStream().read()).isEqualTo(-1);

    holder.getOutputStream().write(COMPLETE);
    await().until(() -> startedPorts.size() == 2);
    newer.close();
    await().until(() -> startedPorts.size() == 3);
    assertThat(startedPorts)
        .containsExactly(holder.getLocalPort(), newer.getLocalPort(), older.getLocalPort());
  }

  @Test
  void silentConnectionNeedsNoPermit() throws IOException {
    bind(HOUR, HOUR);
    connect();
    expectHandshake();
    expectHandshake();
  }

  @Test
  void silentConnectionReachesItsProtocolAfterTheWait() throws IOException {
    bind(MOMENT, HOUR);
    Socket silent = connect();
    await().until(() -> startedPorts.contains(silent.getLocalPort()));
  }

  @Test
  void stalledClientLosesItsPermit() throws IOException {
    bind(HOUR, MOMENT);
    holdThePermit();
    expectHandshake();
  }

  @Test
  void handshakeThatHasWaitedTooLongStartsWithoutAPermit() throws IOException {
    bind(MOMENT, HOUR);
    holdThePermit();
    expectHandshake();
  }

  @Test
  void closingThePortEndsTheWaits() throws IOException {
    bind(HOUR, HOUR);
    holdThePermit();
    Socket waiting = enqueue(INCOMPLETE);
    assertThat(port.close()).succeedsWithin(TestLimits.WAIT);
    assertThat(waiting.getInputStream().read()).isEqualTo(-1);
    await().until(() -> queue.size() == 0);
  }
}
