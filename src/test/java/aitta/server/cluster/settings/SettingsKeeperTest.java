package aitta.server.cluster.settings;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.support.config.TimeLimits;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;

/** Tests what the keeper passes to the replicator. */
class SettingsKeeperTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final TestProbe<Replicator.Command> replicator = kit.createTestProbe();

  @TempDir Path home;

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void returningNodeNeverPublishesAValueThatItsPeersHaveReset() throws IOException {
    SettingsTable old = SettingsTable.EMPTY.with("carts", Map.of("ttl", "1m"), 1);
    SettingsTable reset = old.with("carts", Map.of("ttl", ""), 2);
    try (DataDirectory directory = DataDirectory.open(home, new NodeId("n1"), "test")) {
      directory.keepSettings(old.toBytes());
      directory.trustSettings();
      ActorRef<SettingsKeeper.Command> keeper =
          kit.spawn(
              SettingsKeeper.create(
                  new SettingsKeeper.Setup(
                      SettingsFile.read(directory),
                      replicator.ref(),
                      (scope, values) -> {},
                      Clock.systemUTC(),
                      Duration.ofMinutes(1),
                      TimeLimits.DEFAULT::settingsPush)));

      keeper.tell(new SettingsKeeper.CatchUp(reset, false, kit.system().ignoreRef()));

      assertThat(nextPublishedValue()).isEqualTo(reset);
    }
  }

  private ReplicatedData nextPublishedValue() {
    while (true) {
      if (replicator.receiveMessage(TestLimits.WAIT) instanceof Replicator.Update<?> update) {
        return update.modify().apply(Option.empty());
      }
    }
  }
}
