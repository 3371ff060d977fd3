package aitta.server.eventual.replica;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Invariant;
import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.eventual.replica.table.TombstoneCollection;
import aitta.server.support.memory.Account;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the invariants stop a replica that would lose a write that it has accepted. */
class PendingBatchTest {
  private static final Key KEY = Key.of("bucket", "key");
  private static final Siblings DELETED =
      Siblings.of(Version.tombstone(new Dot(1 << 20, 1), 1, false));
  private static final Siblings WRITTEN = DELETED.join(Writes.set(2 << 20, 1, "new"));

  private final PendingBatch pending =
      new PendingBatch(null, new Account("writes", 1 << 20).newPermit());

  @Test
  void causalHistoryOfAKeyDoesNotShrink() {
    pending.put(KEY, DELETED);
    pending.put(KEY, WRITTEN);
    assertThatThrownBy(() -> pending.put(KEY, DELETED)).isInstanceOf(Invariant.Violation.class);
  }

  @Test
  void collectionRemovesOnlyTheVersionsThatTheOwnersApproved() {
    TombstoneCollection round =
        new TombstoneCollection(1, 7, List.of(new DeadKey(KEY, DELETED.digest())));
    pending.put(KEY, DELETED);
    pending.collect(round, List.of(KEY));
    pending.put(KEY, WRITTEN);
    assertThatThrownBy(() -> pending.collect(round, List.of(KEY)))
        .isInstanceOf(Invariant.Violation.class);
  }
}
