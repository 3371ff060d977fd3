package aitta.server.support.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RateLimiterTest {
  private static final long SECOND = 1_000_000_000L;
  private long rate = 1000;
  private final RateLimiter limiter = new RateLimiter(() -> rate, -SECOND);

  @Test
  void delayIsProportionalToTheBytesSent() {
    assertThat(limiter.waitNanos(0)).isZero();
    limiter.sent(500, 0);
    assertThat(limiter.waitNanos(0)).isEqualTo(SECOND / 2);
    assertThat(limiter.waitNanos(SECOND / 4)).isEqualTo(SECOND / 4);
    limiter.sent(1000, SECOND / 4);
    assertThat(limiter.waitNanos(SECOND / 2)).isEqualTo(SECOND);
    assertThat(limiter.waitNanos(2 * SECOND)).isZero();
  }

  @Test
  void idleTimeDoesNotAllowALaterBurst() {
    limiter.sent(1000, 100 * SECOND);
    assertThat(limiter.waitNanos(100 * SECOND)).isEqualTo(SECOND);
  }

  @Test
  void senderDoesNotWaitIfTheDelayIsBelowTheTimerResolution() {
    limiter.sent(20, 0);
    assertThat(limiter.waitNanos(0)).isZero();
    limiter.sent(1, 0);
    assertThat(limiter.waitNanos(0)).isEqualTo(21 * SECOND / 1000);
  }

  @Test
  void pendingDelayIsRecalculatedWhenTheRateLimitChanges() {
    limiter.sent(2000, 0);
    assertThat(limiter.waitNanos(SECOND)).isEqualTo(SECOND);
    rate = 10_000;
    assertThat(limiter.waitNanos(SECOND)).isEqualTo(SECOND / 10);
    assertThat(limiter.waitNanos(SECOND + SECOND / 10)).isZero();
    limiter.sent(1000, 2 * SECOND);
    rate = 2000;
    assertThat(limiter.waitNanos(2 * SECOND)).isEqualTo(SECOND / 2);
  }

  @Test
  void delayIsCappedAtOneSecond() {
    limiter.sent(60_000, 0);
    assertThat(limiter.waitNanos(0)).isEqualTo(RateLimiter.MAX_WAIT_NANOS);
    assertThat(limiter.waitNanos(59 * SECOND)).isEqualTo(SECOND);
    assertThat(limiter.waitNanos(60 * SECOND)).isZero();
  }
}
