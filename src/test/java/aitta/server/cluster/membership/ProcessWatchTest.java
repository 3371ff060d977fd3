package aitta.server.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.VirtualTime;
import aitta.cluster.FreeTestPorts;
import aitta.server.support.config.HostPort;
import aitta.testing.TestLimits;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class ProcessWatchTest {
  private static final ActorTestKit KIT =
      ActorTestKit.create(VirtualTime.config().withFallback(ConfigFactory.load()));
  private static final VirtualTime TIME = VirtualTime.of(KIT.system());
  private final AtomicInteger changes = new AtomicInteger();
  private final ProcessWatch watch = new ProcessWatch(KIT.system(), changes::incrementAndGet);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private static ServerSocket listen(int port) throws IOException {
    ServerSocket server = new ServerSocket(port, 10, InetAddress.getLoopbackAddress());
    server.setSoTimeout(1);
    return server;
  }

  /** Waits for the network in real time, while the timers run much faster. */
  private static <T> T awaitResult(Callable<T> attempt, Predicate<T> isDone) {
    return await()
        .ignoreExceptionsInstanceOf(SocketTimeoutException.class)
        .until(
            () -> {
              TIME.advance(Duration.ofMillis(500));
              return attempt.call();
            },
            isDone);
  }

  private static Socket accept(ServerSocket server) {
    return awaitResult(server::accept, Objects::nonNull);
  }

  private static void expectEnd(Socket peer) throws IOException {
    peer.setSoTimeout(TestLimits.WAIT_MILLIS);
    assertThat(peer.getInputStream().read()).as("end of stream, without any data").isEqualTo(-1);
  }

  @Test
  void reportsThatAPeerProcessExitedWhenItsPortStartsRefusingConnections() throws IOException {
    HostPort at;
    try (ServerSocket server = listen(FreeTestPorts.free())) {
      at = new HostPort("127.0.0.1", server.getLocalPort());
      watch.watch(Set.of(new ProcessWatch.Target(at, 1)));
      try (Socket peer = accept(server)) {
        peer.shutdownOutput();
        expectEnd(peer);
      }
      // A process that closes a connection but still accepts new connections is alive.
      accept(server).close();
      assertThat(watch.hasExited(new ProcessWatch.Target(at, 1))).isFalse();
    }
    awaitResult(() -> watch.hasExited(new ProcessWatch.Target(at, 1)), hasExited -> hasExited);
    await().until(() -> changes.get() == 1);
    assertThat(watch.hasExited(new ProcessWatch.Target(at, 2))).as("a later system").isFalse();
    try (ServerSocket again = listen(at.port());
        Socket peer = accept(again)) {
      awaitResult(() -> watch.hasExited(new ProcessWatch.Target(at, 1)), hasExited -> !hasExited);
      await().until(() -> changes.get() == 2);
      watch.watch(Set.of());
      expectEnd(peer);
    }
  }

  @Test
  void doesNotReportAPeerAsExitedIfItsPortNeverAcceptedAConnection() throws Exception {
    HostPort at = new HostPort("127.0.0.1", FreeTestPorts.free());
    watch.watch(Set.of(new ProcessWatch.Target(at, 1)));
    long begin = TIME.nanos();
    awaitResult(TIME::nanos, now -> now - begin > Duration.ofSeconds(20).toNanos());
    assertThat(watch.hasExited(new ProcessWatch.Target(at, 1))).isFalse();
  }
}
