package aitta.server.cluster.settings;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.config.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RuntimeSettingsTest {
  @Test
  void settingUsesTheConfiguredValueWhenItHasNoRuntimeOverride() {
    List<Map<String, String>> notifications = new ArrayList<>();
    RuntimeSettings runtimeSettings =
        new RuntimeSettings(Settings.load(Optional.empty(), Map.of()), notifications::add);
    assertThat(runtimeSettings.bytesPerSecond(RuntimeSetting.REPAIR_RATE)).isEqualTo(64L << 20);
    assertThat(runtimeSettings.number(RuntimeSetting.HINT_BATCH_COUNT)).isEqualTo(256);
    Map<String, String> changes = Map.of("repair.rate", "2MiB", "log.level", "debug");
    runtimeSettings.publish(changes);
    assertThat(runtimeSettings.bytesPerSecond(RuntimeSetting.REPAIR_RATE)).isEqualTo(2L << 20);
    runtimeSettings.publish(changes);
    runtimeSettings.publish(Map.of());
    assertThat(runtimeSettings.bytesPerSecond(RuntimeSetting.REPAIR_RATE)).isEqualTo(64L << 20);
    assertThat(notifications)
        .extracting(values -> values.get("log.level"))
        .containsExactly("debug", "info");
  }

  @Test
  void everyInitialValuePassesValidation() {
    RuntimeSettings runtimeSettings =
        new RuntimeSettings(Settings.load(Optional.empty(), Map.of()), values -> {});
    assertThat(runtimeSettings.values()).hasSameSizeAs(RuntimeSetting.values());
    runtimeSettings
        .values()
        .forEach((key, value) ->
            assertThat(RuntimeSetting.validationError(key, value)).as(key).isNull());
  }
}
