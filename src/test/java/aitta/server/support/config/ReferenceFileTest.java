package aitta.server.support.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that {@code conf/aitta.conf} documents exactly the settings that the code reads. */
class ReferenceFileTest {
  private final Config packed = ConfigLayers.defaults();

  @Test
  void referenceConfigContainsExactlyTheSettingsThatTheCodeReads() {
    Config merged = ConfigLayers.merge(Optional.empty(), Map.of());
    SettingReader reader = new SettingReader(merged);
    Settings.read(reader, merged, Map.of(), Resources.ofThisProcess());
    assertThat(reader.keys()).isEqualTo(ConfigLayers.keys(packed.resolve()));
  }

  @Test
  void everySettingHasAComment() {
    for (String key : ConfigLayers.keys(packed.resolve())) {
      assertThat(comment(key)).as("comment of %s", key).hasSizeGreaterThan(40);
    }
  }

  @Test
  void commentOfEachSettingNamesExactlyTheEnvironmentVariablesThatOverrideIt() {
    for (String key : ConfigLayers.keys(packed.resolve())) {
      Set<String> named =
          Pattern.compile("AITTA_[A-Z_]+")
              .matcher(comment(key))
              .results()
              .map(result -> result.group())
              .collect(Collectors.toSet());
      Set<String> overriding =
          Arrays.stream(EnvironmentVariable.values())
              .filter(variable -> variable.setting().equals(key))
              .map(Enum::name)
              .collect(Collectors.toSet());
      assertThat(named).as("variables of %s", key).isEqualTo(overriding);
    }
  }

  private String comment(String key) {
    // Use the unresolved configuration. After resolution, a setting that refers to another setting
    // would carry that other setting's comment.
    ConfigValue value = packed.root();
    for (String step : ConfigUtil.splitPath(key)) {
      value = ((ConfigObject) value).get(step);
    }
    return String.join("\n", value.origin().comments());
  }
}
