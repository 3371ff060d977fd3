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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a port for two connections, and their guards, on real sockets. */
class ClientPortTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final int LARGE = 32 << 20; // This exceeds the buffers of the operating system.

  private final ActorSystem system =
      ActorSystem.create("port", TestHttpServer.SYSTEM.settings().config());
  private final AtomicLong clock = new AtomicLong();
  private final List<ClientConnection> accepted = new CopyOnWriteArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();
  private Runnable onAccepted = () -> {};
  private ClientPort port;

  private void bind(Flow<ByteString, ByteString, ?> protocol) {
    port =
        ClientPort.bind(
                system,
                new InetSocketAddress("127.0.0.1", 0),
                new ClientPort.Limits(2, HOUR, HOUR, TestLimits.NODE, clock::get, () -> 0),
                client -> {
                  accepted.add(client);
                  onAccepted.run();
                  return protocol;
                })
            .toCompletableFuture()
            .join();
  }

  private void bindWithOneLargeResponse() {
    bind(
        Flow.fromSinkAndSource(
            Sink.ignore(), Source.single(ByteString.fromArrayUnsafe(new byte[LARGE]))));
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(64 << 10);
    socket.setSoTimeout(TestLimits.WAIT_MILLIS);
    socket.connect(port.address());
    return socket;
  }

  private static Socket echo(Socket socket) throws IOException {
    socket.getOutputStream().write(7);
    assertThat(socket.getInputStream().read()).isEqualTo(7);
    return socket;
  }

  @AfterEach
  void close() throws IOException {
    assertThat(port.close()).succeedsWithin(TestLimits.WAIT);
    for (Socket socket : sockets) {
      socket.close();
    }
    system.terminate();
  }

  @Test
  void fullPortAcceptsTheNextClientOnceItsDismissedConnectionIsIdle() throws IOException {
    bind(Flow.create());
    for (int i = 0; i < 3; i++) {
      echo(connect());
      accepted.get(i).begun();
    }
    await().until(accepted.get(0)::isDismissed);
    Socket waiting = connect();
    echo(sockets.get(0));
    assertThat(accepted).hasSize(3);

    accepted.get(0).answered();
    await()
        .until(() -> {
          boolean isClosing = accepted.get(0).closeRequested.isDone();
          clock.addAndGet(isClosing ? 0 : Duration.ofMillis(100).toNanos());
          return isClosing;
        });
    assertThat(sockets.get(0).getInputStream().read()).isEqualTo(-1);
    echo(waiting);
    echo(sockets.get(1));
    echo(sockets.get(2));
  }

  @Test
  void clientsLeaveTheAcceptQueueWhileAnEarlierConnectionIsStillBeingSetUp() throws IOException {
    CompletableFuture<Void> setUp = new CompletableFuture<>();
    onAccepted = setUp::join;
    bind(Flow.create());
    TestKit probe = new TestKit(system);
    Set<ActorRef> socketActors = new HashSet<>();
    try {
      for (int i = 0; i < 3; i++) {
        connect();
      }
      await()
          .until(() -> {
            system
                .actorSelection("/system/IO-TCP/selectors/*/*")
                .tell(new Identify(0), probe.getRef());
            while (probe.msgAvailable()) {
              probe.expectMsgClass(ActorIdentity.class).getActorRef().ifPresent(socketActors::add);
            }
            return socketActors.size() == 4; // The listener has an actor too.
          });
    } finally {
      setUp.complete(null);
    }
    for (Socket socket : sockets) {
      echo(socket);
    }
  }

  @Test
  void failureToSetUpAConnectionCostsNeitherThePortNorASlot() throws IOException {
    onAccepted =
        () -> {
          if (accepted.size() <= 4) {
            throw new IllegalStateException("planted");
          }
        };
    bind(Flow.create());
    for (int i = 0; i < 4; i++) {
      assertThat(connect().getInputStream().read()).isEqualTo(-1);
    }
    echo(connect());
  }

  @Test
  void halfClosedClientReceivesTheWholeOutputOfAFinishedProtocol() throws IOException {
    bindWithOneLargeResponse();
    Socket client = connect();
    client.shutdownOutput();
    assertThat(client.getInputStream().readAllBytes().length).isEqualTo(LARGE);
  }

  @Test
  void halfClosedClientCannotKeepItsSocketByNotReadingTheLastResponse() throws IOException {
    bindWithOneLargeResponse();
    Socket client = connect();
    client.shutdownOutput();
    assertThat(client.getInputStream().read()).isZero();
    CompletableFuture<?> drained = port.unbind().toCompletableFuture();
    await()
        .until(() -> {
          clock.addAndGet(HOUR.toNanos());
          return drained.isDone();
        });
  }
}
