package aitta.server.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.cluster.membership.directory.ConfigCompatibility;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.Invalid;
import org.apache.pekko.cluster.Valid;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

class ConfigCheckTest {
  private final ConfigCheck check = new ConfigCheck();
  private final Config here = ConfigCompatibility.of("test", 128, 3).toConfig();

  private Config with(String difference) {
    return ConfigFactory.parseString(difference).withFallback(here);
  }

  @Test
  void nodeWithMatchingSettingsMayJoin() {
    assertThat(check.check(ConfigCompatibility.of("test", 128, 3).toConfig(), here))
        .isEqualTo(Valid.getInstance());
    assertThat(CollectionConverters.asJava(check.requiredKeys()))
        .containsExactlyInAnyOrderElementsOf(
            here.entrySet().stream().map(Map.Entry::getKey).toList());
  }

  @Test
  void errorNamesEachMismatchedSettingWithBothValues() {
    ConfigValidation verdict =
        check.check(ConfigCompatibility.of("other", 256, 2).toConfig(), here);
    assertThat(CollectionConverters.asJava(((Invalid) verdict).errorMessages()))
        .hasSize(3)
        .anySatisfy(reason -> assertThat(reason).contains("AITTA_CLUSTER", "test", "other"))
        .anySatisfy(reason -> assertThat(reason).contains("AITTA_RANGES", "128", "256"))
        .anySatisfy(reason -> assertThat(reason).contains("AITTA_REPLICAS", "3", "2"));
  }

  @Test
  void nodeWithAnotherHashFunctionIsRejected() {
    ConfigValidation verdict = check.check(with("aitta-compat.hash = sha1-160"), here);
    assertThat(CollectionConverters.asJava(((Invalid) verdict).errorMessages()))
        .singleElement()
        .satisfies(
            reason -> assertThat(reason).contains("hash", ConfigCompatibility.HASH, "sha1-160"));
  }

  @Test
  void olderAndNewerWireFormatsAreBothRejected() {
    Config old = with("aitta-compat.wire = 2");
    assertThat(check.check(old, here))
        .isInstanceOf(Invalid.class)
        .asString()
        .contains("the joining node uses format 2", "aitta export", "aitta import");
    assertThat(check.check(here, old))
        .isInstanceOf(Invalid.class)
        .asString()
        .contains("the cluster uses message format 2");
  }

  @Test
  void nodeWithoutCompatibilitySettingsIsRejected() {
    assertThat(check.check(ConfigFactory.empty(), here)).isInstanceOf(Invalid.class);
  }
}
