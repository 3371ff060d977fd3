package aitta.server.cluster.settings;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.version.HybridTime;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.support.config.TimeLimits;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;

/** Tests what the keeper accepts from other nodes, and what it passes to the replicator. */
class SettingsKeeperTest {
  private static final List<String> NAMES =
      BucketSamples.inOnePartition(SettingsTable.MAX_EMPTIED + 2);
  private static final String OLDEST = NAMES.getFirst();

  private final ActorTestKit kit = ActorTestKit.create();
  private final TestProbe<Replicator.Command> replicator = kit.createTestProbe();

  private DataDirectory directory;

  @BeforeEach
  void open(@TempDir Path home) throws IOException {
    directory = DataDirectory.open(home, new NodeId("n1"), "test");
  }

  @AfterEach
  void stop() throws IOException {
    kit.shutdownTestKit();
    directory.close();
  }

  @Test
  void returningNodeNeverPublishesAValueThatItsPeersHaveReset() throws IOException {
    SettingsTable old = SettingsTable.EMPTY.with("carts", Map.of("ttl", "1m"), 1);
    SettingsTable reset = old.with("carts", Map.of("ttl", ""), 2);
    ActorRef<SettingsKeeper.Command> keeper = start(old, Clock.systemUTC());

    keeper.tell(new SettingsKeeper.CatchUp(reset, false, kit.system().ignoreRef()));

    assertThat(nextPublishedValue()).isEqualTo(reset);
  }

  @Test
  void valueThatArrivesAfterItsTombstoneWasDiscardedStaysRemoved() throws IOException {
    SettingsTable resets = BucketSamples.resets(NAMES, 10);
    ActorRef<SettingsKeeper.Command> keeper = start(resets, Clock.systemUTC());
    keeper.tell(new SettingsKeeper.Confirm(resets, Long.MAX_VALUE));

    TestProbe<StatusReply<SettingsTable>> merged = kit.createTestProbe();
    SettingsTable delayed = SettingsTable.EMPTY.with(OLDEST, Map.of("ttl", "1m"), 5);
    keeper.tell(new SettingsKeeper.Merge(OLDEST, delayed, merged.ref()));

    assertThat(merged.receiveMessage(TestLimits.WAIT).getValue().size(OLDEST)).isZero();
  }

  @Test
  void changeOnANodeWithASlowClockDoesNotPassForARemovedValue() throws IOException {
    SettingsTable resets = BucketSamples.resets(NAMES, HybridTime.next(0, 3_600_000));
    SettingsTable confirmed = resets.mergeData(resets.confirmation(Long.MAX_VALUE));
    start(resets, InstantSource.fixed(Instant.EPOCH))
        .tell(new SettingsKeeper.Change(OLDEST, Map.of("r", "one"), kit.system().ignoreRef()));

    // Meanwhile, a peer has confirmed the resets and has changed more buckets.
    SettingsTable peer =
        confirmed.mergeData(
            BucketSamples.resets(NAMES.subList(1, 50), HybridTime.next(0, 7_200_000)));
    assertThat(peer.learn(nextPublishedValue()).values(OLDEST)).isEqualTo(Map.of("r", "one"));
  }

  private ActorRef<SettingsKeeper.Command> start(SettingsTable stored, InstantSource clock)
      throws IOException {
    directory.keepSettings(stored.toBytes());
    directory.trustSettings();
    return kit.spawn(
        SettingsKeeper.create(
            new SettingsKeeper.Setup(
                SettingsFile.read(directory),
                replicator.ref(),
                (scope, values) -> {},
                clock,
                Duration.ofMinutes(1),
                TimeLimits.DEFAULT::settingsPush)));
  }

  /** Returns the value of the next update. The replicator has no values for the reads before it. */
  private SettingsTable nextPublishedValue() {
    while (true) {
      switch (replicator.receiveMessage(TestLimits.WAIT)) {
        case Replicator.Update<?> update -> {
          return (SettingsTable) update.modify().apply(Option.empty());
        }
        case Replicator.Get<?> get -> respondNotFound(get);
        default -> {}
      }
    }
  }

  private static <A extends ReplicatedData> void respondNotFound(Replicator.Get<A> get) {
    get.replyTo().tell(new Replicator.NotFound<>(get.key()));
  }
}
