package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class MisdatedTombstonesTest extends ReplicaFixture {
  private static final Duration GRACE = Duration.ofHours(1);

  private long nanos;

  @Test
  void tombstoneBehindManyExpiringValuesIsDueOneGracePeriodAfterItWasFound() {
    for (int i = 0; i < 3; i++) {
      get(replica.assign(Writes.until(Writes.put(Key.of("bucket", "k" + i), "v"), 5_000)).stored());
    }
    Key deleted = Key.of("bucket", "deleted");
    Version tombstone = Version.tombstone(new Dot(1L << 20, 1), HybridTime.ofMillis(9_000), false);
    get(replica.store(deleted, Siblings.of(tombstone)));
    MisdatedTombstones search =
        new MisdatedTombstones(
            new RangeReads(ReplicaUnderTest.TABLE, system.store(), null),
            new NodeClock(() -> 0, () -> nanos, Duration.ZERO),
            GRACE);
    RangeReads.DeadDates dates = new RangeReads.DeadDates(1_000, 2_000);

    assertThat(search.next(dates, 2)).isEmpty();
    assertThat(search.next(dates, 2)).isEmpty();
    nanos += GRACE.toNanos() - 1;
    assertThat(search.next(dates, 2)).isEmpty();
    nanos++;
    assertThat(search.next(dates, 2)).extracting(DeadKey::key).containsExactly(deleted);
  }
}
