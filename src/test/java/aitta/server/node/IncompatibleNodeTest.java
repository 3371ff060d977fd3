package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.view.Addresses;
import aitta.server.support.config.HostPort;
import aitta.server.support.config.Settings;
import aitta.testing.TestLimits;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests Pekko's configuration compatibility check. The joining node is a bare actor system, because
 * Aitta's own checks would otherwise detect the mismatch before Pekko does.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("extended")
class IncompatibleNodeTest {
  @TempDir Path home;

  @ParameterizedTest
  @ValueSource(strings = {"aitta-compat.hash = sha1-160", "aitta-compat.wire = 2"})
  void nodeWithIncompatibleSettingCannotJoin(String difference) {
    try (InProcessCluster cluster = new InProcessCluster(home, 1).start()) {
      ActorSystem<Void> stranger = join(cluster.node(1), difference);
      try {
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(stranger);
        await().until(() -> shutdown.getShutdownReason().isPresent());
        assertThat(shutdown.getShutdownReason())
            .get()
            .isInstanceOf(CoordinatedShutdown.IncompatibleConfigurationDetectedReason$.class);
        assertThat(cluster.node(1).reachable()).containsExactly("n1");
      } finally {
        stranger.terminate();
      }
    }
  }

  @Test
  void nodeWithCompatibleSettingsJoins() throws Exception {
    try (InProcessCluster cluster = new InProcessCluster(home, 1).start()) {
      ActorSystem<Void> other = join(cluster.node(1), "");
      try {
        await().until(() -> cluster.node(1).reachable().equals(List.of("n1", "stranger")));
      } finally {
        other.terminate();
        other
            .getWhenTerminated()
            .toCompletableFuture()
            .get(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }

  private ActorSystem<Void> join(InProcessNode node, String difference) {
    Settings settings =
        Settings.load(
            Optional.empty(),
            Map.of("AITTA_CLUSTER", "test", "AITTA_DATA_DIR", home.resolve("x").toString()));
    MemberRoles roles =
        new MemberRoles(
            new NodeId("stranger"),
            "z",
            1,
            new HostPort("127.0.0.1", 1),
            1,
            "",
            "its-directory",
            1,
            0,
            false);
    Config config =
        ConfigFactory.parseString(difference)
            .withFallback(SystemConfig.of(settings, roles, 0, Map.of()));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), Addresses.SYSTEM, config);
    Cluster.get(system)
        .manager()
        .tell(
            new JoinSeedNodes(List.of(Addresses.toPekko(new HostPort("127.0.0.1", node.port())))));
    return system;
  }
}
