package aitta.server.cluster.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.api.BucketProperty;
import aitta.core.model.NodeId;
import aitta.core.request.ConsistencyLevel;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.support.config.TimeLimits;
import aitta.testing.TestLimits;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the registry on a single node that is one bucket below the limit on buckets with custom
 * properties.
 */
class BucketRegistryTest {
  private static final String ALONE =
      """
      pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      pekko.loglevel = WARNING
      """;

  private static final BucketUpdate ONE =
      new BucketUpdate(Map.of()).with(BucketProperty.R, ConsistencyLevel.ONE);

  @TempDir Path home;
  private DataDirectory directory;
  private ActorTestKit kit;
  private BucketRegistry buckets;

  @BeforeEach
  void start() throws IOException {
    directory = DataDirectory.open(home, new NodeId("n1"), "test");
    directory.keepSettings(BucketSamples.tableOf(1, SettingsKeeper.MAX_BUCKETS).toBytes());
    kit =
        ActorTestKit.create(
            ConfigFactory.parseString(ALONE)
                .withFallback(ConfigFactory.parseResources("pekko.conf"))
                .withFallback(ConfigFactory.load()));
    BucketSnapshot snapshot = new BucketSnapshot();
    buckets =
        new BucketRegistry(
            kit.system(),
            kit.spawn(
                SettingsKeeper.create(
                    new SettingsKeeper.Setup(
                        SettingsFile.read(directory),
                        DistributedData.get(kit.system()).replicator(),
                        snapshot::publish,
                        Clock.systemUTC(),
                        Duration.ofMinutes(1),
                        TimeLimits.DEFAULT::settingsPush))),
            snapshot,
            TestLimits.NODE.bucketChange());
  }

  @AfterEach
  void stop() throws IOException {
    kit.shutdownTestKit();
    directory.close();
  }

  private BucketProperties change(String bucket, BucketUpdate change) {
    return buckets.change(bucket, change).toCompletableFuture().join();
  }

  @Test
  void bucketCanBeResetToDefaultsWhenTheMaximumNumberOfBucketsIsConfigured() {
    assertThat(change("last", ONE).r()).isEqualTo(ConsistencyLevel.ONE);
    assertThatThrownBy(() -> change("new", ONE))
        .hasCauseInstanceOf(TooManySettingsException.class)
        .hasMessageContaining("10000 buckets");
    assertThat(change("new", BucketUpdate.RESET)).isEqualTo(BucketProperties.DEFAULT);
    assertThat(change("last", BucketUpdate.RESET)).isEqualTo(BucketProperties.DEFAULT);
    assertThat(buckets.propertiesOf("last")).isEqualTo(BucketProperties.DEFAULT);
  }

  @Test
  void bucketThatIsResetToDefaultsNoLongerCountsTowardsTheBucketLimit() {
    change("last", ONE);
    change("last", BucketUpdate.RESET);
    assertThat(change("new", ONE).r()).isEqualTo(ConsistencyLevel.ONE);
  }

  @Test
  void resettingAnUnmodifiedBucketStoresNothing() throws IOException {
    change("plain", BucketUpdate.RESET);
    change("last", ONE);
    assertThat(SettingsTable.of(directory.settings().orElseThrow()).scopes())
        .contains("last")
        .doesNotContain("plain");
  }
}
