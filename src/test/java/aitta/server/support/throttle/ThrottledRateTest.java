package aitta.server.support.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.throttle.ThrottledRate.LoadSample;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ThrottledRateTest {
  private static final long MIB = 1L << 20;
  private static final long SAMPLE_NANOS = 200_000_000;
  private static final LoadSample QUIET = new LoadSample(SAMPLE_NANOS, 0, 10, 10);
  private static final LoadSample FREE = new LoadSample(SAMPLE_NANOS, 100, 10, 2);
  private static final LoadSample OVERLOADED = new LoadSample(SAMPLE_NANOS, 100, 10, 3);

  private long setting = 32 * MIB;
  private final ThrottledRate rate = new ThrottledRate(() -> setting);

  @Test
  void backgroundTransfersRunAtFullRateWhenThereAreNoClientRequests() {
    // The rate stays at its minimum until the first load sample.
    assertThat(rate.bytesPerSecond()).isEqualTo(8 * MIB);
    rate.update(QUIET);
    assertThat(rate.bytesPerSecond()).isEqualTo(32 * MIB);
  }

  @Test
  void transferRateDropsImmediatelyWhenClientRequestsAreDelayed() {
    rate.update(QUIET);
    use(1);
    rate.update(OVERLOADED);
    assertThat(rate.bytesPerSecond()).isBetween(22 * MIB, 23 * MIB);
  }

  @Test
  void transferConcurrencyDropsToAQuarterOfItsMaximumWhileThrottled() {
    assertThat(rate.concurrency(8)).as("concurrency before the first sample").isEqualTo(2);
    rate.update(QUIET);
    assertThat(rate.concurrency(8)).isEqualTo(8);
    use(1);
    rate.update(OVERLOADED);
    assertThat(rate.concurrency(8)).isEqualTo(2);
    assertThat(rate.concurrency(3)).isEqualTo(1);
    // A configured maximum below the minimum rate of 1 MiB/s is never throttled.
    setting = 64 << 10;
    assertThat(rate.concurrency(8)).isEqualTo(8);
  }

  @Test
  void overloadReducesTheRateLimitToBelowTheMeasuredThroughput() {
    rate.update(QUIET);
    rate.sent(20 * MIB * SAMPLE_NANOS / 1_000_000_000);
    rate.update(OVERLOADED);
    assertThat(rate.bytesPerSecond()).isBetween(13 * MIB, 14 * MIB);
  }

  @Test
  void aQuarterOfTheRateRemainsUnderSustainedOverload() {
    rate.update(QUIET);
    for (int i = 0; i < 100; i++) {
      use(1);
      rate.update(OVERLOADED);
    }
    assertThat(rate.bytesPerSecond()).isEqualTo(8 * MIB);
  }

  @Test
  void raisingTheSettingSpeedsUpTransfersEvenUnderSustainedOverload() {
    setting = 512 * MIB;
    for (int i = 0; i < 100; i++) {
      use(1);
      rate.update(OVERLOADED);
    }
    assertThat(rate.bytesPerSecond()).isEqualTo(128 * MIB);
  }

  @Test
  void transferRateGrowsGraduallyWhileClientRequestsAreNotDelayed() {
    int samples = 0;
    for (long before = 0; rate.bytesPerSecond() < setting; samples++) {
      assertThat(rate.bytesPerSecond()).isGreaterThan(before);
      before = rate.bytesPerSecond();
      use(1);
      rate.update(FREE);
      assertThat(rate.bytesPerSecond() - before).isBetween(1L, MIB / 8 + before / 16);
    }
    // At five samples per second, reaching the full rate takes 4 to 20 seconds.
    assertThat(samples).isBetween(20, 100);
  }

  @Test
  void rateDoesNotGrowWhileTransfersUseLessThanHalfOfIt() {
    use(1);
    rate.update(FREE);
    long before = rate.bytesPerSecond();
    for (int i = 0; i < 100; i++) {
      use(0.4);
      rate.update(FREE);
    }
    assertThat(rate.bytesPerSecond()).isEqualTo(before);
  }

  @Test
  void changedMaximumRateAppliesImmediately() {
    rate.update(QUIET);
    setting = 5 * MIB;
    assertThat(rate.bytesPerSecond()).isEqualTo(5 * MIB);
    setting = 64 << 10; // This configured maximum is below the minimum rate of 1 MiB/s.
    assertThat(rate.bytesPerSecond()).isEqualTo(64 << 10);
    rate.update(OVERLOADED);
    assertThat(rate.bytesPerSecond()).isEqualTo(64 << 10);
    setting = 64 * MIB;
    rate.update(QUIET);
    assertThat(rate.bytesPerSecond()).isEqualTo(64 * MIB);
  }

  @Test
  void rateIsNotReducedIfTooFewQueueDelaysWereMeasured() {
    rate.update(QUIET);
    rate.update(new LoadSample(SAMPLE_NANOS, 100, 3, 3));
    assertThat(rate.bytesPerSecond()).isEqualTo(32 * MIB);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void rateStaysBetweenTheMinimumAndTheConfiguredMaximum(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < 10_000; i++) {
      setting = random.nextInt(5) == 0 ? 1 + random.nextLong(100 * MIB) : setting;
      rate.sent(random.nextLong(100 * MIB));
      int probes = random.nextInt(20);
      rate.update(
          new LoadSample(
              random.nextLong(SAMPLE_NANOS),
              random.nextInt(3),
              probes,
              random.nextInt(probes + 1)));
      assertThat(rate.bytesPerSecond())
          .as("seed %d, step %d", seed, i)
          .isBetween(Math.min(setting, MIB), setting);
    }
  }

  /** Simulates a machine on which requests are delayed once transfers exceed a certain rate. */
  @ParameterizedTest
  @ValueSource(longs = {10, 12, 18, 24})
  void transferRateConvergesToWhatTheMachineSustainsWithoutDelayingRequests(long limitMib) {
    rate.update(QUIET);
    double sum = 0;
    for (int i = 0; i < 1_000; i++) {
      use(1);
      rate.update(rate.bytesPerSecond() > limitMib * MIB ? OVERLOADED : FREE);
      if (i >= 100) {
        assertThat(rate.bytesPerSecond()).isBetween(limitMib * MIB / 2, limitMib * MIB * 5 / 4);
        sum += rate.bytesPerSecond();
      }
    }
    assertThat(sum / 900).isBetween(0.7 * limitMib * MIB, 1.0 * limitMib * MIB);
  }

  /** Simulates sending at the given fraction of the allowed rate for one sample period. */
  private void use(double fraction) {
    rate.sent((long) Math.ceil(fraction * rate.bytesPerSecond() * SAMPLE_NANOS / 1e9));
  }
}
