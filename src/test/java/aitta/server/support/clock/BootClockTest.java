package aitta.server.support.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BootClockTest {
  private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

  private final AtomicLong awake = new AtomicLong(700 * MILLI);
  private final AtomicLong uptime = new AtomicLong(90_000 * MILLI);
  private final AtomicLong wall = new AtomicLong(1_700_000_000_000L);
  private final AtomicLong readings = new AtomicLong();
  // How long the thread stalls after its next read of the uptime.
  private final AtomicLong stallMillis = new AtomicLong();
  private final BootClock clock = new BootClock(awake::get, wall::get, this::readUptime);

  private long readUptime() {
    readings.incrementAndGet();
    long read = uptime.get();
    pass(stallMillis.getAndSet(0), 0);
    return read;
  }

  private void pass(long awakeMillis, long suspendedMillis) {
    awake.addAndGet(awakeMillis * MILLI);
    uptime.addAndGet((awakeMillis + suspendedMillis) * MILLI);
    wall.addAndGet(awakeMillis + suspendedMillis);
  }

  private long millisPassed(Runnable what) {
    long before = clock.getAsLong();
    what.run();
    return (clock.getAsLong() - before) / MILLI;
  }

  @Test
  void clockIncludesTheTimeDuringWhichTheMachineWasSuspended() {
    assertThat(millisPassed(() -> pass(20, 0))).isEqualTo(20);
    assertThat(millisPassed(() -> pass(2, 3_000))).isEqualTo(3_002);
    assertThat(millisPassed(() -> pass(5, 0))).isEqualTo(5);
    assertThat(millisPassed(() -> pass(1, 60_000))).isEqualTo(60_001);
  }

  @Test
  void clockCountsTheWholeMachineSuspensionEvenIfTheCallingThreadStalls() {
    long before = clock.getAsLong();
    pass(2, 3_000);
    stallMillis.set(300);
    clock.getAsLong();
    pass(2, 0);
    assertThat((clock.getAsLong() - before) / MILLI).isEqualTo(3_304);
  }

  @Test
  void uptimeRoundingDoesNotMakeTheClockJump() {
    assertThat(millisPassed(() -> pass(20, 9))).isEqualTo(20);
    assertThat(millisPassed(() -> pass(20, -18))).isEqualTo(20);
  }

  @Test
  void readsSystemUptimeOnlyAfterTheWallClockJumps() {
    millisPassed(() -> pass(2, 0));
    readings.set(0);
    millisPassed(() -> pass(500, 0));
    assertThat(readings).hasValue(0);
    wall.addAndGet(60_000);
    assertThat(millisPassed(() -> pass(2, 0))).isEqualTo(2);
    assertThat(readings).hasValue(1);
  }

  @Test
  void fallsBackToTheMonotonicClockIfSystemUptimeIsUnavailable() {
    BootClock elsewhere = new BootClock(awake::get, wall::get, () -> -1);
    long before = elsewhere.getAsLong();
    pass(2, 3_000);
    assertThat(elsewhere.getAsLong() - before).isEqualTo(2 * MILLI);
  }

  @Test
  void realClockIsMonotonic() {
    BootClock here = BootClock.OF_THIS_MACHINE;
    long before = here.getAsLong();
    assertThat(here.getAsLong()).isGreaterThanOrEqualTo(before);
  }
}
