package aitta.server.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.server.support.config.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class ProcessWatchTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private final AtomicInteger changes = new AtomicInteger();
  private final ProcessWatch watch = new ProcessWatch(KIT.system(), changes::incrementAndGet);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private static ServerSocket listen(int port) throws IOException {
    ServerSocket server = new ServerSocket(port, 10, InetAddress.getLoopbackAddress());
    server.setSoTimeout(30_000);
    return server;
  }

  private static void expectEnd(Socket peer) throws IOException {
    peer.setSoTimeout(30_000);
    assertThat(peer.getInputStream().read()).as("end of stream, without any data").isEqualTo(-1);
  }

  @Test
  void reportsThatAPeerProcessExitedWhenItsPortStartsRefusingConnections() throws IOException {
    HostPort at;
    try (ServerSocket server = listen(0)) {
      at = new HostPort("127.0.0.1", server.getLocalPort());
      watch.watch(Set.of(at));
      try (Socket peer = server.accept()) {
        peer.shutdownOutput();
        expectEnd(peer);
      }
      // A process that closes a connection but still accepts new connections is alive.
      server.accept().close();
      assertThat(watch.hasExited(at)).isFalse();
    }
    await().until(() -> watch.hasExited(at));
    await().until(() -> changes.get() == 1);
    try (ServerSocket again = listen(at.port());
        Socket peer = again.accept()) {
      await().until(() -> !watch.hasExited(at));
      await().until(() -> changes.get() == 2);
      watch.watch(Set.of());
      expectEnd(peer);
    }
  }

  @Test
  void doesNotReportAPeerAsExitedIfItsPortNeverAcceptedAConnection() throws Exception {
    HostPort at;
    try (ServerSocket server = listen(0)) {
      at = new HostPort("127.0.0.1", server.getLocalPort());
    }
    watch.watch(Set.of(at));
    await().during(Duration.ofMillis(700)).until(() -> !watch.hasExited(at));
  }
}
