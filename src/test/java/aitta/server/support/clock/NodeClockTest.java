package aitta.server.support.clock;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.Alert;
import aitta.core.version.HybridTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class NodeClockTest {
  private final AtomicLong wall = new AtomicLong(1_000_000);
  private final NodeClock clock = new NodeClock(wall::get, () -> 7, Duration.ofSeconds(10));

  @Test
  void earliestTimeNeedsTheClocksOfAMajorityAndIgnoresThoseThatAreAhead() {
    assertThat(clock.earliestMillis(1)).hasValue(1_000_000);
    assertThat(clock.earliestMillis(2)).isEmpty();
    clock.follow(new long[] {5_000_000, 900_000}, 10);
    assertThat(clock.earliestMillis(5)).hasValue(900_000);
    assertThat(clock.earliestMillis(6)).isEmpty();
    clock.follow(new long[] {5_000_000, 5_000_000}, 10);
    assertThat(clock.earliestMillis(3)).hasValue(1_000_000);
    clock.follow(new long[] {900_000, 900_000}, -1); // These readings are outdated.
    assertThat(clock.earliestMillis(3)).isEmpty();
  }

  @Test
  void clockThatIsMoreThanTenSecondsBehindRaisesAnAlertUntilItIsCorrected() {
    clock.follow(new long[] {1_060_000}, 10);
    Alert alert = clock.alert("n1").orElseThrow();
    assertThat(alert.kind()).isEqualTo("clock");
    assertThat(alert.message()).contains("n1 is 60 s behind");
    wall.set(1_050_000);
    assertThat(clock.alert("n1")).isEmpty();
  }

  @Test
  void hybridClockStaysMonotonicIfWallClockMovesBackByAtMostMaxSkew() {
    assertThat(clock.hybrid()).isZero();
    clock.observe(HybridTime.ofMillis(1_000_005));
    assertThat(clock.hybrid()).isEqualTo(HybridTime.ofMillis(1_000_005));
    clock.observe(HybridTime.ofMillis(1_000_004));
    wall.set(990_005);
    clock.observe(HybridTime.ofMillis(990_006));
    assertThat(clock.hybrid()).isEqualTo(HybridTime.ofMillis(1_000_005));
  }

  @Test
  void hybridClockResetsWhenWallClockIsSetBackBeyondMaxSkew() {
    clock.observe(HybridTime.ofMillis(1_000_005));
    wall.set(990_004);
    assertThat(clock.hybrid()).isEqualTo(HybridTime.ofMillis(990_004));
    assertThat(clock.aheadMillis()).isZero();
  }

  @Test
  void timestampBeyondMaxSkewDoesNotAdvanceHybridClock() {
    clock.observe(HybridTime.ofMillis(1_010_000));
    assertThat(clock.hybrid()).isEqualTo(HybridTime.ofMillis(1_010_000));
    assertThat(clock.aheadMillis()).isEqualTo(10_000);
    assertThat(clock.notAdopted()).isZero();
    clock.observe(HybridTime.ofMillis(1_010_001));
    assertThat(clock.hybrid()).isEqualTo(HybridTime.ofMillis(1_010_000));
    assertThat(clock.notAdopted()).isEqualTo(1);
    wall.addAndGet(1);
    clock.observe(HybridTime.ofMillis(1_010_001));
    assertThat(clock.hybrid()).isEqualTo(HybridTime.ofMillis(1_010_001));
  }

  @Test
  void clockReturnsTheInjectedWallClockAndMonotonicTimes() {
    assertThat(clock.millis()).isEqualTo(1_000_000);
    assertThat(clock.nanos()).isEqualTo(7);
  }

  @Test
  void machineWhoseMonotonicClockCanStopFollowsOtherClocksOnlyForwards() {
    NodeClock stopping = new NodeClock(() -> 5_000, () -> 0, false, Duration.ZERO);
    stopping.follow(new long[] {1_000, 1_000}, 0);
    assertThat(stopping.millis()).isEqualTo(5_000);
    stopping.follow(new long[] {9_000, 9_000}, 0);
    assertThat(stopping.millis()).isEqualTo(9_000);
  }
}
