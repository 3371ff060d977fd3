package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.version.Context;
import aitta.core.version.Siblings;
import aitta.server.eventual.replica.table.RecoveryState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests which siblings a restarted replica sends along with a new version, before the other owners
 * have confirmed that it lost no writes.
 */
class CatchingUpAssignmentTest extends ReplicaFixture {
  private static final Key KEY = Key.of("bucket", "key");
  private static final long PEER = 1L << 20;
  private static final Siblings OLD = Writes.set(PEER, 1, "old");

  @BeforeEach
  void restartWithAValueOnDisk() {
    get(replica.store(KEY, OLD));
    restartUnverified();
  }

  private Siblings addSibling(String value) {
    return replica.assign(Writes.add(KEY, value)).outcome().siblings();
  }

  private Siblings held() {
    // This empty write returns once earlier writes are durable.
    get(replica.store(KEY, Siblings.EMPTY));
    return replica.fetch(KEY);
  }

  @Test
  void recoveringReplicaOmitsSiblingsFromBeforeItsRestartWhenReplicatingAWrite() {
    Siblings sent = addSibling("new");
    assertThat(Writes.values(sent)).containsExactly("new");
    assertThat(sent.context().counterOf(PEER)).isZero();
    assertThat(held()).isEqualTo(OLD.join(sent));
  }

  @Test
  void recoveringReplicaIncludesSiblingsCreatedSinceItsRestartWhenReplicatingAWrite() {
    Siblings first = addSibling("first");
    Siblings second = addSibling("second");
    assertThat(Writes.values(second)).containsExactlyInAnyOrder("first", "second");
    assertThat(second.includes(first)).isTrue();
    assertThat(Writes.values(held())).containsExactlyInAnyOrder("old", "first", "second");
  }

  @Test
  void overwriteSupersedesOnlyTheVersionsInItsCausalContext() {
    Siblings first = addSibling("first");
    Siblings second = replica.assign(Writes.put(KEY, "second", first.seen())).outcome().siblings();
    assertThat(Writes.values(second)).containsExactly("second");
    assertThat(Writes.values(held())).containsExactlyInAnyOrder("old", "second");
  }

  @Test
  void overwriteWithoutACausalContextSupersedesAllStoredSiblings() {
    Siblings sent = replica.assign(Writes.put(KEY, "new")).outcome().siblings();
    assertThat(Writes.values(sent.join(OLD))).containsExactly("new");
    assertThat(held()).isEqualTo(sent);
  }

  @Test
  void caughtUpReplicaIncludesAllSiblingsWhenReplicatingAWrite() {
    addSibling("new");
    replica.applyVerdict(RecoveryProtocol.Verdict.CONFIRMED);
    await().until(() -> replica.replica().recovery() == RecoveryState.CAUGHT_UP);
    assertThat(Writes.values(addSibling("newest")))
        .containsExactlyInAnyOrder("old", "new", "newest");
  }

  @Test
  void recoveringReplicaUsesANewVersionVectorIdWhenItsCacheOfRecentWritesOverflows() {
    String large = "x".repeat((int) SentSiblings.MAX_BYTES / 3);
    NewVersion first = replica.assign(Writes.add(KEY, large));
    get(first.stored());
    NewVersion second = replica.assign(Writes.add(Key.of("bucket", "2"), large));
    get(second.stored());
    get(replica.assign(Writes.add(Key.of("bucket", "3"), large)).stored());
    NewVersion third = replica.assign(Writes.add(KEY, "third"));
    assertThat(second.writer()).isEqualTo(first.writer());
    assertThat(third.writer()).isNotEqualTo(first.writer());
    assertThat(third.outcome().siblings().context()).isEqualTo(Context.upTo(third.writer(), 1));
    assertThat(held().versions()).hasSize(3);
  }

  @Test
  void cacheOfRecentWritesIsClearedWhenItExceedsItsMemoryLimit() {
    SentSiblings sent = new SentSiblings();
    Siblings large = Writes.set(PEER, 1, "x".repeat((int) SentSiblings.MAX_BYTES / 3));
    for (int again = 0; again < 9; again++) {
      assertThat(sent.remember(KEY, large)).isTrue();
    }
    assertThat(sent.remember(Key.of("bucket", "other"), large)).isTrue();
    assertThat(sent.remember(Key.of("bucket", "third"), large)).isFalse();
    assertThat(sent.of(KEY)).isEqualTo(Siblings.EMPTY);
    assertThat(sent.remember(KEY, large)).isTrue();
  }
}
