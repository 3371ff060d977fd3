package aitta.server.frontend.http.limit;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.config.TimeLimits;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BodyPaceTest {
  private static final BodyPace.Limits LIMITS =
      new BodyPace.Limits(Duration.ofSeconds(30), 1024, TimeLimits.DEFAULT);

  /**
   * Simulates an upload that delivers {@code bytes} every {@code everySeconds}, and returns the
   * second at which it times out, or 1000 if it does not.
   */
  private static int secondsUntilTimeout(int bytes, int everySeconds) {
    BodyPace pace = new BodyPace(LIMITS, 0);
    for (int second = 1; second < 1000; second++) {
      long now = Duration.ofSeconds(second).toNanos();
      if (pace.left(now).isNegative() || pace.left(now).isZero()) {
        return second;
      }
      if (second % everySeconds == 0) {
        pace.arrived(bytes, now);
      }
    }
    return 1000;
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 31", "512, 1, 60", "1024, 1, 1000", "40000, 29, 1000", "1, 1000, 30"})
  void uploadTimesOutOnlyIfItStallsOrStaysBelowTheMinimumRate(int bytes, int every, int expected) {
    assertThat(secondsUntilTimeout(bytes, every)).isBetween(expected - 1, expected + 1);
  }

  @Test
  void timeoutMessageDistinguishesAStalledUploadFromASlowUpload() {
    BodyPace pace = new BodyPace(LIMITS, 0);
    long half = Duration.ofSeconds(15).toNanos();
    pace.arrived(1, half);
    assertThat(pace.timeoutDetail(2 * half, 1)).contains("1024 bytes per second", "min-body-rate");
    assertThat(pace.timeoutDetail(3 * half, 1)).contains("stalled for 30000 ms, after 1 bytes");
  }
}
