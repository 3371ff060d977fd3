package aitta.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupScheduleTest {
  @Test
  void roundTripsThroughItsTextForm() {
    BackupSchedule schedule = new BackupSchedule("shop", Duration.ofMinutes(1), Duration.ofDays(7));
    assertThat(schedule).hasToString("shop every 1m keep 7d");
    assertThat(BackupSchedule.parse("shop every 1m keep 7d")).isEqualTo(schedule);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "shop",
        "a/b every 1m keep 7d",
        "shop every 1m",
        "shop every 999ms keep 7d",
        "shop every 2d keep 7d",
        "shop every 1m keep 0s",
        "shop every 1m keep 7d "
      })
  void invalidTextParsesToNull(String text) {
    assertThat(BackupSchedule.parse(text)).isNull();
  }
}
