package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.persistence.journal.JournalMonitor;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a replica whose journal acknowledges writes before the fsync. */
class PeriodicDurabilityTest extends ReplicaFixture {
  @Override
  TestSystem openSystem() {
    return TestSystem.withPeriodicDurability(dir);
  }

  private long fsyncs() {
    return JournalMonitor.get(system.kit().system()).statistics().orElseThrow().fsyncs().count();
  }

  @Test
  void onlyTombstoneCollectionsAreFsyncedBeforeTheirAcknowledgement() {
    long before = fsyncs();
    for (int round = 1; round <= 2; round++) {
      system.get(replica.store(Key.of("bucket", "key" + round), Writes.set(1L << 20, 1, "value")));
      assertThat(fsyncs()).isEqualTo(before + round - 1);
      RangeMessage.ApplyCollection apply =
          new RangeMessage.ApplyCollection(1, TABLE.range(), round, 5, List.of());
      assertThat(system.get(replica.ask(apply))).isInstanceOf(EventualMessage.Stored.class);
      assertThat(fsyncs()).isEqualTo(before + round);
    }
  }
}
