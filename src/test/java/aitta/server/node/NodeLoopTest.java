package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.cluster.FreeTestPorts;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.join.JoinTimeouts;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.config.InvalidSettingException;
import aitta.server.support.config.Settings;
import aitta.server.support.security.Credentials;
import aitta.testing.TestLimits;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class NodeLoopTest {

  @TempDir Path home;

  @ParameterizedTest
  @CsvSource({
    "actor.default-dispatcher.throughput, many",
    "cluster.gossip-interval, often",
    "actor.provider, nobody"
  })
  void invalidPekkoSettingIsNamedInTheError(String setting, String value) throws IOException {
    Path file = home.resolve("node.conf");
    Files.writeString(file, "pekko." + setting + " = " + value);
    Settings settings =
        Settings.load(
            Optional.of(file),
            Map.of(
                "AITTA_DATA_DIR",
                home.resolve("data").toString(),
                "AITTA_PORT",
                Integer.toString(FreeTestPorts.free())));
    try (DataDirectory directory =
        DataDirectory.open(
            settings.node().dataDir(), settings.node().id(), settings.cluster().name())) {
      Parts parts =
          new Parts((s, d) -> IdlePart.INSTANCE, (s, d) -> IdlePart.INSTANCE, Optional.empty());
      NodeLoop loop = new NodeLoop(settings, directory, parts, JoinTimeouts.DEFAULT);
      // Request the stop in advance. Otherwise the loop would run forever if it wrongly accepted
      // the setting.
      loop.stop("end of test");
      assertThatThrownBy(loop::run)
          .isInstanceOf(InvalidSettingException.class)
          .hasMessageStartingWith("pekko = {")
          .hasMessageContaining(setting.substring(setting.lastIndexOf('.') + 1))
          .hasMessageContaining(value);
    }
  }

  private DataDirectory directoryWithThreeReplicas(Settings settings) throws IOException {
    DataDirectory directory =
        DataDirectory.open(home, settings.node().id(), settings.cluster().name());
    RingMember self = new RingMember(settings.node().id(), "attic", 1);
    directory.keepRing(Ring.create("r", List.of(self), settings.ring().ranges(), 3));
    return directory;
  }

  @Test
  void changedNumberOfReplicasExitsWithTheCodeThatPreventsARestart() throws IOException {
    Settings settings = Settings.load(Optional.empty(), Map.of("AITTA_REPLICAS", "5"));
    try (DataDirectory directory = directoryWithThreeReplicas(settings)) {
      ExitReason.Exit exit = new NodeLoop(settings, directory, null, JoinTimeouts.DEFAULT).run();
      assertThat(exit.code()).isEqualTo(2);
      assertThat(exit.reason()).contains("AITTA_REPLICAS", "Restore the original settings");
    }
  }

  @Test
  void changedZoneIsLoggedWithItsOldValue() throws IOException {
    Settings settings = Settings.load(Optional.empty(), Map.of("AITTA_ZONE", "cellar"));
    Logger logger = (Logger) LoggerFactory.getLogger(NodeLoop.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try (DataDirectory directory = directoryWithThreeReplicas(settings)) {
      new Lifecycle(
              settings,
              directory,
              NodeClock.system(Duration.ZERO),
              new Random(1),
              JoinTimeouts.DEFAULT)
          .begin();
    } finally {
      logger.detachAppender(log);
    }
    assertThat(log.list)
        .anyMatch(line -> line.getFormattedMessage().matches(".*cellar.* was .*attic.*"));
  }

  @Test
  void nodeIsNotReadyUntilItsFrontEndsHaveBoundTheirPorts() throws IOException {
    Settings settings =
        Settings.load(
            Optional.empty(),
            Map.of("AITTA_DATA_DIR", home.toString(), "AITTA_PORT", "" + FreeTestPorts.free()));
    HeldPart front = new HeldPart();
    HeldPart dataPlane = new HeldPart();
    Parts parts = new Parts((s, d) -> front, (s, d) -> dataPlane, Optional.empty());
    try (DataDirectory directory =
        DataDirectory.open(home, settings.node().id(), settings.cluster().name())) {
      NodeLoop loop = new NodeLoop(settings, directory, parts, JoinTimeouts.DEFAULT);
      new Thread(loop::run).start();
      try {
        await().until(dataPlane.called::isDone);
        dataPlane.started.complete(Done.getInstance());
        await().during(Duration.ofMillis(500)).until(() -> !loop.isReady());

        front.started.complete(Done.getInstance());

        await().until(loop::isReady);
      } finally {
        loop.stop("end of test");
        loop.awaitEnd(TestLimits.WAIT);
      }
    }
  }

  /** A part whose start the test completes. */
  private static final class HeldPart implements Part {
    final CompletableFuture<Done> called = new CompletableFuture<>();
    final CompletableFuture<Done> started = new CompletableFuture<>();

    @Override
    public CompletionStage<Done> start(ActorContext<?> guardian, NodeContext context) {
      called.complete(Done.getInstance());
      return started;
    }

    @Override
    public CompletionStage<Done> stop() {
      return CompletableFuture.completedFuture(Done.getInstance());
    }

    @Override
    public void close() {}
  }

  @Test
  @Tag("extended")
  void closedFrontEndsReleaseTheirPortsWhileTheActorSystemStillRuns() throws IOException {
    List<Integer> ports = InProcessCluster.freePorts(3);
    List<Integer> clientPorts = ports.subList(1, 3);
    Settings settings =
        Settings.load(
            Optional.empty(),
            Map.of(
                "AITTA_DATA_DIR",
                home.toString(),
                "AITTA_RANGES",
                "16",
                "AITTA_PORT",
                ports.get(0).toString(),
                "AITTA_HTTP_PORT",
                ports.get(1).toString(),
                "AITTA_REDIS_PORT",
                ports.get(2).toString()));
    try (DataDirectory directory =
        DataDirectory.open(
            settings.node().dataDir(), settings.node().id(), settings.cluster().name())) {
      Parts all = Parts.all(Credentials.NONE);
      Part front = all.front().apply(settings, directory);
      Parts parts = new Parts((s, d) -> front, all.dataPlane(), Optional.empty());
      NodeLoop loop = new NodeLoop(settings, directory, parts, JoinTimeouts.DEFAULT);
      new Thread(loop::run).start();
      try {
        await().until(loop::isReady);
        assertThat(clientPorts).allMatch(NodeLoopTest::isListening);

        front.close();

        await().until(() -> clientPorts.stream().noneMatch(NodeLoopTest::isListening));
      } finally {
        loop.stop("end of test");
        loop.awaitEnd(TestLimits.WAIT);
      }
    }
  }

  private static boolean isListening(int port) {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      return socket.isConnected();
    } catch (IOException refused) {
      return false;
    }
  }
}
