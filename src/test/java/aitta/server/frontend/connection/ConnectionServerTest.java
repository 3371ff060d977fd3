package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.testing.TestLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionServerTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final BlockingQueue<ClientConnection> opened = new LinkedBlockingQueue<>();
  private ConnectionServer server;
  private volatile LongSupplier clock = System::nanoTime;
  private final AdmissionQueue admission =
      new AdmissionQueue(task -> {}, task -> {}, () -> 0, 1, 1);

  @BeforeEach
  void bind() throws IOException {
    server =
        ConnectionServer.bind(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new ConnectionServer.Limits(2, HOUR, HOUR, TestLimits.FACTOR, admission),
            2, // The connection limit and the eviction must span both selector threads.
            () -> clock.getAsLong(),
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
    client.setSoTimeout(TestLimits.WAIT_MILLIS);
    return client;
  }

  private ClientConnection next() throws InterruptedException {
    return opened.poll(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS);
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

  /**
   * Lets a client send a command and close while it waits to be accepted, and returns whether its
   * connection reaches the protocol.
   */
  private boolean isServedAfterWaiting(int millis) throws Exception {
    long start = System.nanoTime();
    clock = () -> start;
    try (Socket first = connect();
        Socket second = connect()) {
      List<ClientConnection> busy = List.of(next(), next());
      assertThat(busy)
          .extracting(ClientConnection::address)
          .isEqualTo(List.of(first.getLocalSocketAddress(), second.getLocalSocketAddress()));
      try (Socket closing = connect();
          Socket staying = connect()) {
        closing.getOutputStream().write("SET a 1\r\n".getBytes(StandardCharsets.US_ASCII));
        closing.shutdownOutput();
        staying.getOutputStream().write("SET b 1\r\n".getBytes(StandardCharsets.US_ASCII));
        Awaitility.await().until(server::isAtLimit);
        clock = () -> start + TimeUnit.MILLISECONDS.toNanos(millis);
        busy.get(0).close();

        ClientConnection accepted = next();
        if (accepted.address().equals(closing.getLocalSocketAddress())) {
          return true;
        }
        assertThat(accepted.take().utf8String()).isEqualTo("SET b 1\r\n");
        assertThat(closing.getInputStream().read()).isEqualTo(-1);
        return false;
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 299, true", "false, 300, false", "true, 99, true", "true, 100, false"})
  void clientThatClosedWhileWaitingToBeAcceptedIsServedOnlyAfterAShortWait(
      boolean isStorm, int millis, boolean isServed) throws Exception {
    reportAbandoned(isStorm ? RetryStorm.EVIDENCE : 0);
    assertThat(isServedAfterWaiting(millis)).isEqualTo(isServed);
  }

  @ParameterizedTest
  @CsvSource({"299, false", "300, true"})
  void onlyAClientThatWasDroppedCountsTowardsAStorm(int millis, boolean isStorm) throws Exception {
    reportAbandoned(RetryStorm.EVIDENCE - 1);
    isServedAfterWaiting(millis);
    assertThat(admission.isRetryStorm()).isEqualTo(isStorm);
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
