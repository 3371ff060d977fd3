package aitta.server.cluster.membership;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.ArteryTransport;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.support.internals.OutboundConnections;
import aitta.server.support.memory.Account;
import aitta.testing.TestLimits;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.RemoteTransport;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.Association;
import org.apache.pekko.remote.artery.tcp.ArteryTcpTransport;
import org.apache.pekko.testkit.ExplicitlyTriggeredScheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import scala.concurrent.duration.FiniteDuration;

/** Runs Artery with a node's settings and manual time against a peer that is slow to respond. */
class StuckConnectionsTest {
  private static final String CONFIG =
      """
      sockets { executor = thread-pool-executor, thread-pool-executor.fixed-pool-size = 1 }
      pekko {
        actor.provider = remote
        scheduler.implementation = org.apache.pekko.testkit.ExplicitlyTriggeredScheduler
        io.tcp.worker-dispatcher = sockets
        remote.artery {
          canonical { hostname = "127.0.0.1", port = 0 }
          large-message-destinations = []
          advanced.stop-idle-outbound-after = 1h
        }
      }
      """;

  private final ActorSystem system =
      ActorSystem.create(
          "a",
          ConfigFactory.parseString(CONFIG)
              .withFallback(ConfigFactory.parseResources("pekko.conf"))
              .withFallback(ConfigFactory.defaultReference())
              .resolve());
  private final StuckConnections stuck = new StuckConnections(Adapter.toTyped(system), Set::of);
  private final List<Socket> accepted = new ArrayList<>();
  private ServerSocket port;
  private Address peer;
  private Association association;

  @BeforeEach
  void startHandshake() throws IOException {
    port = new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"));
    port.setSoTimeout(TestLimits.WAIT_MILLIS);
    peer = new Address("pekko", "b", "127.0.0.1", port.getLocalPort());
    RemoteTransport artery =
        ((RemoteActorRefProvider) ((ExtendedActorSystem) system).provider()).transport();
    association = ((ArteryTcpTransport) artery).association(peer);
    send("first message");
    accept(); // Control messages and ordinary messages have one connection each.
    accept();
  }

  @AfterEach
  void stop() throws IOException {
    port.close();
    for (Socket socket : accepted) {
      socket.close();
    }
    system.terminate();
    await()
        .until(() -> {
          passSeconds(5);
          return system.whenTerminated().isCompleted();
        });
  }

  @Test
  void arteryDoesNotTimeOutAHandshake() {
    respondJustAfter(() -> passSeconds(60));
    receiveUntil("first message", () -> {});
    assertThat(isQuarantined()).isFalse();
    assertThat(new OutboundConnections(system).awaitingHandshake()).isEmpty();
  }

  /** Like a node's probes, the later message is repeated, because Artery can hold one back. */
  @Test
  void peerThatRespondsAsItsHandshakeIsAbandonedReceivesOnlyLaterMessages() throws IOException {
    abandonHandshakeAsThePeerResponds();
    send("later message");
    accept();
    assertThat(receiveUntil("later message", () -> send("later message")))
        .contains("later message")
        .doesNotContain("first message");
  }

  /**
   * The message that restarts a stopped stream is queued after the restart, and does not wake the
   * stream. If the sending thread is descheduled in between, the message waits for the next one.
   * The channel for large values has no periodic traffic, so the transport must follow up.
   */
  @Test
  void valueThatArteryHoldsBackAfterARestartIsSentOnceThePeerIsHeard() throws Exception {
    abandonHandshakeAsThePeerResponds();
    Object[] queues = sendQueues();
    Object restarting = queues[Association.OrdinaryQueueIndex()];
    send("later message");
    accept();
    receiveUntil("later message", () -> send("later message"));
    Object running = queues[Association.OrdinaryQueueIndex()];
    Queue<?> queue = ((Association.LazyQueueWrapper) restarting).queue();
    await().until(queue::isEmpty);

    NodeId b = new NodeId("b");
    ArteryTransport sender =
        new ArteryTransport(
            new NodeId("a"),
            Adapter.toTyped(system),
            new Account("sending", 1 << 30),
            any -> Optional.of(peer),
            () -> false);
    String value = ".".repeat(ArteryTransport.MAX_WHOLE_BYTES) + "end of the value";
    PeerMessage large = new PeerMessage.Refused(1, PeerMessage.Reason.OVERLOADED, value);
    // A descheduled thread still holds the queue through which it has restarted the stream.
    queues[Association.OrdinaryQueueIndex()] = restarting;
    assertThat(sender.send(b, new Envelope(new NodeId("a"), 0, 0, 0, large))).isTrue();
    queues[Association.OrdinaryQueueIndex()] = running;

    receiveUntil("end of the value", () -> sender.heardFrom(b));
    assertThat(isQuarantined()).isFalse();
  }

  @Test
  void reasonOfAQuarantineIsLoggedUnlessAMemberWasRemoved() {
    List<String> lines = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
          }
        };
    appender.start();
    Logger logger = (Logger) LoggerFactory.getLogger(Association.class);
    logger.addAppender(appender);
    try {
      association.quarantine("Cluster member removed, previous status [Down]");
      respond();
      association.quarantine("a test");
      await().until(() -> lines.stream().anyMatch(line -> line.endsWith("Reason: a test")));
      assertThat(lines).noneMatch(line -> line.contains("member removed"));
    } finally {
      logger.detachAppender(appender);
    }
  }

  private void abandonHandshakeAsThePeerResponds() {
    stuck.check(0);
    respondJustAfter(() -> stuck.check(Duration.ofSeconds(20).toNanos()));
    await()
        .until(() ->
            isQuarantined()
                || !association.isStreamActive(Association.ControlQueueIndex())
                    && !association.isOrdinaryMessageStreamActive());
    assertThat(isQuarantined()).isFalse();
  }

  private Object[] sendQueues() throws ReflectiveOperationException {
    Field queues = Association.class.getDeclaredField("queues");
    queues.setAccessible(true);
    return (Object[]) queues.get(association);
  }

  /** Holds the sockets' thread, so that the response overtakes any abort of a connection. */
  private void respondJustAfter(Runnable timeout) {
    CompletableFuture<Void> held = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    system
        .dispatchers()
        .lookup("sockets")
        .execute(() -> {
          held.complete(null);
          released.join();
        });
    try {
      await().until(held::isDone);
      timeout.run();
      respond();
    } finally {
      released.complete(null);
    }
  }

  private void respond() {
    association.associationState().completeUniqueRemoteAddress(new UniqueAddress(peer, 1));
  }

  private boolean isQuarantined() {
    return association.associationState().isQuarantined();
  }

  /**
   * Returns what the peer receives until the text arrives or the peer is quarantined.
   *
   * @param meanwhile runs repeatedly during the wait
   */
  private String receiveUntil(String text, Runnable meanwhile) {
    List<StringBuilder> received = accepted.stream().map(any -> new StringBuilder()).toList();
    await()
        .until(() -> {
          meanwhile.run();
          for (int i = 0; i < accepted.size(); i++) {
            InputStream in = accepted.get(i).getInputStream();
            received.get(i).append(new String(in.readNBytes(in.available()), ISO_8859_1));
          }
          return isQuarantined() || received.toString().contains(text);
        });
    return received.toString();
  }

  private void accept() throws IOException {
    Socket socket = port.accept();
    accepted.add(socket);
    socket.setSoTimeout(TestLimits.WAIT_MILLIS);
    assertThat(socket.getInputStream().read()).isNotNegative();
  }

  private void send(String text) {
    system.actorSelection(peer + "/user/x").tell(text, ActorRef.noSender());
  }

  private void passSeconds(int seconds) {
    ((ExplicitlyTriggeredScheduler) system.scheduler())
        .timePasses(FiniteDuration.create(seconds, TimeUnit.SECONDS));
  }
}
