package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.version.HybridTime;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the time by which a node dates versions and lets the values of eventual buckets expire. */
class ClusterClockTest {
  private static final long START = 1_800_000_000_000L;
  private static final long DAY = 86_400_000;

  private long now = START;
  private long error;
  private final NodeClock clock =
      new NodeClock(() -> now + error, () -> (now - START) * 1_000_000, Duration.ofHours(1));
  private final ClusterClock cluster = new ClusterClock(new NodeId("self"), clock);

  private void peersAreOffBy(long... errors) {
    for (int i = 0; i < errors.length; i++) {
      cluster.received(new NodeId("n" + i), now + errors[i], 0);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {DAY, -DAY, 3_000 * DAY, -3_000 * DAY})
  void twoPeersOutvoteTheOwnClockAsSoonAsItJumps(long jump) {
    peersAreOffBy(0, 0);
    now += 1_000;
    error = jump;
    assertThat(clock.millis()).isEqualTo(now);
    clock.observe(HybridTime.ofMillis(now));
    assertThat(clock.hybrid()).isEqualTo(HybridTime.ofMillis(now));
    assertThat(clock.aheadMillis()).isEqualTo(Math.max(0, -jump));
  }

  @ParameterizedTest
  @ValueSource(longs = {DAY, -DAY})
  void wrongClocksOfAtMostHalfOfTheNodesAreReportedButNotFollowed(long wrong) {
    for (long[] errors : new long[][] {{wrong}, {wrong, 0}, {wrong, 0, wrong}}) {
      peersAreOffBy(errors);
      assertThat(clock.millis()).isEqualTo(now);
      assertThat(clock.aheadMillis()).isEqualTo(Math.max(0, wrong));
    }
  }

  @Test
  void silentPeersAreForgotten() {
    peersAreOffBy(DAY, DAY);
    assertThat(clock.millis()).isEqualTo(now + DAY);
    now += 61_000;
    assertThat(clock.millis()).isEqualTo(now);
    assertThat(clock.aheadMillis()).isZero();
  }
}
