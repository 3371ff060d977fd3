package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ConnectionServerTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final BlockingQueue<ClientConnection> opened = new LinkedBlockingQueue<>();
  private ConnectionServer server;
  private final AdmissionQueue admission =
      new AdmissionQueue(task -> {}, task -> {}, () -> 0, 1, 1);

  @BeforeEach
  void bind() throws IOException {
    server =
        ConnectionServer.bind(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new ConnectionServer.Limits(2, HOUR, HOUR, admission),
            2, // The connection limit and the eviction must span both selector threads.
            opened::add);
  }

  @AfterEach
  void close() {
    server.close();
  }

  private void reportAbandoned(int clients) {
    for (int i = 0; i < clients; i++) {
      admission.onAbandonedUnseen(1);
    }
  }

  private Socket connect() throws IOException {
    Socket client = new Socket();
    client.connect(server.address());
    client.setSoTimeout(30_000);
    return client;
  }

  private ClientConnection next() throws InterruptedException {
    return opened.poll(30, TimeUnit.SECONDS);
  }

  @Tag("extended")
  @Test
  void newConnectionEvictsTheLongestIdleConnectionWhenTheConnectionLimitIsReached()
      throws Exception {
    try (Socket working = connect();
        Socket idle = connect()) {
      next().begun();
      next()
          // A connection without an idle timeout can still be closed to admit a new connection.
          .disableTimeouts();
      try (Socket newcomer = connect()) {
        assertThat(next().address()).isEqualTo(newcomer.getLocalSocketAddress());
        assertThat(idle.getInputStream().read()).isEqualTo(-1);
        assertThat(working.getInputStream().available()).isZero();
        try (Socket another = connect()) {
          assertThat(next().address()).isEqualTo(another.getLocalSocketAddress());
          assertThat(newcomer.getInputStream().read()).isEqualTo(-1);
        }
      }
    }
  }

  @Test
  void clientThatLeftWhileWaitingToBeAcceptedNeverReachesTheProtocol() throws Exception {
    try (Socket first = connect();
        Socket second = connect()) {
      ClientConnection busy = next();
      busy.begun();
      next().begun();
      assertThat(busy.address()).isEqualTo(first.getLocalSocketAddress());
      try (Socket gone = connect();
          Socket staying = connect()) {
        gone.getOutputStream().write("SET a 1\r\n".getBytes(StandardCharsets.US_ASCII));
        staying.getOutputStream().write("SET b 1\r\n".getBytes(StandardCharsets.US_ASCII));
        Awaitility.await().until(server::isAtLimit);
        Awaitility.await().pollDelay(ClientConnection.AT_ONCE).until(() -> true);
        gone.shutdownOutput();
        reportAbandoned(RetryStorm.EVIDENCE - 1);
        busy.close();

        ClientConnection accepted = next();
        assertThat(accepted.address()).isEqualTo(staying.getLocalSocketAddress());
        assertThat(accepted.take().utf8String()).isEqualTo("SET b 1\r\n");
        assertThat(gone.getInputStream().read()).isEqualTo(-1);
        assertThat(second.getInputStream().available()).isZero();
        assertThat(admission.isRetryStorm())
            .as("whether the client counts towards a storm")
            .isTrue();
      }
    }
  }

  @Tag("extended")
  @Test
  void idleConnectionIsEvictedEvenIfAnotherPortHasARetryStorm() throws Exception {
    reportAbandoned(RetryStorm.EVIDENCE);
    try (Socket first = connect();
        Socket second = connect();
        Socket newcomer = connect()) {
      assertThat(next().address()).isEqualTo(first.getLocalSocketAddress());
      assertThat(next().address()).isEqualTo(second.getLocalSocketAddress());

      assertThat(next().address()).isEqualTo(newcomer.getLocalSocketAddress());
    }
  }
}
