package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import org.junit.jupiter.api.Test;

/** Tests which replicas of a key the simulation regards as converged. */
class ConvergenceCheckTest {
  private static final Siblings EXPIRED = value(1, 5000, 1);
  private static final Siblings DISCARDED = EXPIRED.withoutValuesExpiredBy(5000);
  private static final Siblings LIVE = value(2, 0, 1);

  private static Siblings value(long writer, long expiry, int bytes) {
    return Siblings.of(
        new Version(new Dot(writer << 20, 1), 1, false, false, expiry, "", "", new byte[bytes]));
  }

  @Test
  void expiredValueMayRemainOnlyWithALiveSibling() {
    assertThat(Simulation.haveConverged(EXPIRED.join(LIVE), DISCARDED.join(LIVE), 5000)).isTrue();
    assertThat(Simulation.haveConverged(EXPIRED, DISCARDED, 5000)).isFalse();
  }

  @Test
  void everyOtherDifferenceCounts() {
    Siblings held = EXPIRED.join(LIVE);
    assertThat(Simulation.haveConverged(held, DISCARDED.join(LIVE), 4999)).isFalse();
    assertThat(Simulation.haveConverged(held, LIVE, 5000)).isFalse();
    assertThat(Simulation.haveConverged(held, DISCARDED.join(value(2, 0, 2)), 5000)).isFalse();
    assertThat(Simulation.haveConverged(held, value(1, 5000, 2).join(LIVE), 5000)).isFalse();
  }
}
