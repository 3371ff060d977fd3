package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PauseDetectorTest {
  private long millis;
  private final PauseDetector detector = new PauseDetector(() -> millis * 1_000_000);

  private void tickAfter(long gapMillis) {
    millis += gapMillis;
    detector.tick();
  }

  private long unseenMillis() {
    return detector.unseenNanos() / 1_000_000;
  }

  @Test
  void pauseIsSeenBeforeTheNextTick() {
    millis += 299;
    assertThat(unseenMillis()).isZero();
    millis += 1;
    assertThat(unseenMillis()).isEqualTo(300);
  }

  @ParameterizedTest
  @CsvSource({"400, 400", "6000, 1000"})
  void inputDatesFromThePauseForAsLongAsItLastedButAtMostASecond(int pause, int catchUp) {
    tickAfter(pause);
    while (millis < pause + catchUp) {
      assertThat(unseenMillis()).isEqualTo(millis);
      tickAfter(PauseDetector.TICK.toMillis());
    }
    assertThat(unseenMillis()).isZero();
  }

  @Test
  void shortPauseNeitherHidesNorProlongsAnEarlierLongOne() {
    tickAfter(6000);
    tickAfter(900);
    assertThat(unseenMillis()).isEqualTo(6900);
    tickAfter(100);
    assertThat(unseenMillis()).isEqualTo(1000);
  }
}
