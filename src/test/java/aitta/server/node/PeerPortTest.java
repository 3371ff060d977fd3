package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.server.support.security.PeerSecret;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.remote.RemoteScope;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.slf4j.LoggerFactory;

/**
 * Tests how the peer port treats unauthenticated clients, authenticated peers, and peers whose
 * secret was revoked.
 */
@Execution(ExecutionMode.SAME_THREAD)
@Tag("extended")
class PeerPortTest {
  private static final String OLD = PeerSecret.fresh(new SecureRandom());
  private static final String NEW = PeerSecret.fresh(new SecureRandom());

  @TempDir static Path home;

  private static InProcessCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = new InProcessCluster(home, 2);
    for (int node = 1; node <= 2; node++) {
      writeSecrets(node, OLD);
      cluster.node(node).with("AITTA_SECRET_FILE", secrets(node).toString());
    }
    cluster.start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Path secrets(int node) {
    return home.resolve("secrets-" + node);
  }

  private static void writeSecrets(int node, String... secrets) throws IOException {
    Files.write(secrets(node), List.of(secrets));
  }

  @Test
  void connectionsWithoutAHandshakeAreClosed() throws Exception {
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 200; i++) {
        Socket socket = new Socket("127.0.0.1", cluster.node(1).port());
        socket.setSoTimeout(1);
        silent.add(socket);
      }
      await("the node to close all silent connections")
          .until(() -> silent.stream().allMatch(PeerPortTest::isClosedByNode));
      cluster.awaitConnected();
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  private static boolean isClosedByNode(Socket socket) {
    try {
      return socket.getInputStream().read() < 0;
    } catch (java.net.SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      return true; // The connection was reset.
    }
  }

  @Test
  void revokingASecretAtRuntimeDisconnectsPeersThatStillUseIt() throws Exception {
    writeSecrets(1, NEW);
    await("the nodes to disconnect from each other")
        .until(() ->
            cluster.node(1).reachable().equals(List.of("n1"))
                && cluster.node(2).reachable().equals(List.of("n2")));
    writeSecrets(2, OLD, NEW); // With these secrets n2 trusts n1, but n1 does not trust n2 yet.
    writeSecrets(1, NEW, OLD);
    cluster.awaitConnected();
  }

  /** An actor that records whether it was ever instantiated. */
  static final class Spy extends AbstractActor {
    static final AtomicBoolean MADE = new AtomicBoolean();

    Spy() {
      MADE.set(true);
    }

    @Override
    public Receive createReceive() {
      return emptyBehavior();
    }
  }

  @Test
  void peerCannotDeployActorsRemotely() throws Exception {
    AtomicBoolean refused = new AtomicBoolean();
    AppenderBase<ILoggingEvent> log =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().contains("create remote Actor")) {
              refused.set(true);
            }
          }
        };
    Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    log.start();
    root.addAppender(log);
    try {
      cluster.awaitConnected();
      var target = Cluster.get(cluster.node(1).system()).selfMember().address();
      Props there = Props.create(Spy.class).withDeploy(new Deploy(new RemoteScope(target)));
      cluster
          .node(2)
          .system()
          .systemActorOf(
              Behaviors.setup(context -> {
                Adapter.toClassic(context).actorOf(there);
                return Behaviors.empty();
              }),
              "parent",
              org.apache.pekko.actor.typed.Props.empty());
      await("the remote deployment to be rejected or performed")
          .until(() -> refused.get() || Spy.MADE.get());
      assertThat(Spy.MADE).isFalse();
    } finally {
      root.detachAppender(log);
    }
  }
}
