package aitta.server.cluster.settings;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.request.ConsistencyLevel;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BucketPropertiesTest {
  @Test
  void propertiesSurviveConversionToAndFromText() {
    BucketProperties all =
        BucketSamples.of(
            ConsistencyLevel.ONE, new ConsistencyLevel(16), true, true, Duration.ofMillis(1001));
    assertThat(BucketProperties.of(BucketUpdate.to(all).changes())).isEqualTo(all);
    assertThat(BucketProperties.of(Map.of())).isEqualTo(BucketProperties.DEFAULT);
    assertThat(BucketUpdate.RESET.changes().values()).containsOnly("");
  }

  @Test
  void unknownPropertiesFromNewerReleasesAreIgnored() {
    assertThat(BucketProperties.of(Map.of("r", "most", "conflicts", "counter", "colour", "red")))
        .isEqualTo(BucketProperties.DEFAULT);
  }
}
