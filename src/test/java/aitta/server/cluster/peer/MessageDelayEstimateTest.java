package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MessageDelayEstimateTest {
  private final MessageDelayEstimate delay = new MessageDelayEstimate();

  @Test
  void constantClockOffsetDoesNotCountAsDelay() {
    assertThat(delay.of(0, 1_000_000, 5_000)).isZero();
    assertThat(delay.of(0, 1_000_100, 5_100)).isZero();
  }

  @Test
  void delayIsMeasuredRelativeToTheFastestMessage() {
    delay.of(0, 1_000, 50_000);
    assertThat(delay.of(0, 2_000, 53_500)).isEqualTo(2_500);
    assertThat(delay.of(0, 2_000, 50_900)).as("the fastest message so far").isZero();
    assertThat(delay.of(0, 3_000, 52_000)).isEqualTo(100);
  }

  @Test
  void estimatedDelayReturnsToZeroAboutTwoMinutesAfterAClockJump() {
    delay.of(0, 0, 0);
    assertThat(delay.of(0, 1_000, 11_000)).isEqualTo(10_000);
    delay.of(0, 60_000, 70_000);
    delay.of(0, 121_000, 131_000);
    assertThat(delay.of(0, 122_000, 132_000)).isZero();
  }

  /** The peer's clock was an hour ahead, and was corrected before the peer restarted. */
  @Test
  void clockOffsetIsMeasuredAgainAfterThePeerRestarts() {
    delay.of(3_600_000, 1_000, 1_000);
    assertThat(delay.of(500, 2_000, 2_500)).isZero();
    assertThat(delay.of(3_600_000, 1_100, 2_600))
        .as("a delayed message from before the restart")
        .isEqualTo(1_500);
  }
}
