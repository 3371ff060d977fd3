package aitta.server.eventual.hint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Invariant;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.eventual.replica.Writes;
import aitta.server.support.memory.Account;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the invariants stop a hint store that would lose an acknowledged version. */
class PendingHintsTest {
  private static final HintId ID = new HintId(new NodeId("n2"), Key.of("bucket", "key"));
  private static final Hint COMMITTED = new Hint(1, Writes.set(1 << 20, 1, "old"));
  private static final Siblings ADDED = Writes.set(2 << 20, 1, "new");

  private final PendingHints pending =
      new PendingHints(Map.of(ID.target(), 1L), new Account("hints", 1 << 20).newPermit());

  @BeforeEach
  void addVersion() {
    pending.store(ID, COMMITTED, ADDED, 2);
  }

  /** A copied data directory drops hints by this time. */
  @Test
  void hintCountsAsNewOnceItGainsAVersion() {
    pending.store(ID, pending.get(ID), ADDED, 3);
    assertThat(pending.get(ID).siblings().versions()).hasSize(2);
    assertThat(pending.get(ID).sinceMillis()).isEqualTo(2);
  }

  @Test
  void hintIsNotAcknowledgedBeforeItIsJournalled() {
    assertThatThrownBy(pending::complete).isInstanceOf(Invariant.Violation.class);
    pending.takeEvents();
    pending.complete();
  }

  @Test
  void pendingVersionIsNeitherOverwrittenNorDeleted() {
    assertThatThrownBy(() -> pending.store(ID, COMMITTED, Writes.set(3 << 20, 1, "other"), 3))
        .isInstanceOf(Invariant.Violation.class);
    assertThatThrownBy(() -> pending.delete(ID, COMMITTED, COMMITTED.siblings().digest()))
        .isInstanceOf(Invariant.Violation.class);
    assertThat(pending.get(ID).siblings()).isEqualTo(COMMITTED.siblings().join(ADDED));
  }
}
