package aitta.server.eventual.replica.table;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.eventual.replica.Writes;
import org.junit.jupiter.api.Test;

class RangeStatisticsTest {
  private static final long WRITER = 1L << 20;

  @Test
  void keyWithSeveralSiblingsCountsOnce() {
    Siblings one = Writes.set(WRITER, 1, "abc");
    Siblings two = Writes.plus(one, WRITER, 2, "defgh");
    RangeStatistics statistics = RangeStatistics.NONE.changed(Siblings.EMPTY, one);
    assertThat(statistics).isEqualTo(new RangeStatistics(1, 3));
    assertThat(statistics.changed(one, two)).isEqualTo(new RangeStatistics(1, 8));
    assertThat(statistics.changed(one, two).changed(two, one)).isEqualTo(statistics);
  }

  @Test
  void aDeletedKeyDoesNotCount() {
    Siblings one = Writes.set(WRITER, 1, "abc");
    Version tombstone = Version.tombstone(new Dot(WRITER, 2), 9L << 16, false);
    Siblings gone = one.write(one.context(), tombstone);
    Siblings withSibling = one.write(Context.EMPTY, tombstone);
    assertThat(new RangeStatistics(1, 3).changed(one, gone)).isEqualTo(RangeStatistics.NONE);
    assertThat(new RangeStatistics(1, 3).changed(one, withSibling))
        .isEqualTo(new RangeStatistics(1, 3));
  }
}
