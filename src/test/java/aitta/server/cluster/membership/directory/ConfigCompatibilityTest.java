package aitta.server.cluster.membership.directory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConfigCompatibilityTest {
  private final ConfigCompatibility here = ConfigCompatibility.of("test", 128, 3);

  @Test
  void errorNamesEachMismatchedSettingWithBothValues() {
    assertThat(here.refusals(here)).isEmpty();
    assertThat(here.refusals(new ConfigCompatibility("other", 256, 2, "sha1-160", 2)))
        .satisfiesExactly(
            reason -> assertThat(reason).contains("AITTA_CLUSTER", "test", "other"),
            reason -> assertThat(reason).contains("AITTA_RANGES", "128", "256"),
            reason -> assertThat(reason).contains("AITTA_REPLICAS", "3", "2"),
            reason -> assertThat(reason).contains(ConfigCompatibility.HASH, "sha1-160"),
            reason -> assertThat(reason).contains("uses format 2", "aitta export"));
  }
}
