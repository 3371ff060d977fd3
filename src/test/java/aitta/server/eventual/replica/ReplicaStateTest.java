package aitta.server.eventual.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Key;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.server.eventual.replica.table.KeyIndex;
import aitta.server.eventual.replica.table.RangeStatistics;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaStateTest {
  private static final long WRITER = 1L << 20;
  private static final long PEER = 2L << 20;
  private static final Key KEY = Key.of("bucket", "key");
  private static final Key OTHER = Key.of("bucket", "other");
  private static final long NOW = 1_000;
  private final ReplicaState state = state(Writes.NO_LIMITS);

  private static ReplicaState state(ReplicaState.Limits limits) {
    return new ReplicaState(WRITER, RangeStatistics.NONE, limits);
  }

  @Test
  void aPlainOverwriteSupersedesAllSiblingsAndTheLearnedContext() {
    Siblings current = Writes.set(PEER, 1, "here");
    Siblings elsewhere = Writes.set(PEER + 1, 7, "elsewhere");
    AssignedVersion assigned =
        assigned(current, Writes.put(KEY, "new"), elsewhere.context(), 0, NOW);
    assertThat(Writes.values(assigned.siblings())).containsExactly("new");
    assertThat(Writes.values(assigned.siblings().join(elsewhere))).containsExactly("new");
    assertThat(assigned.superseded()).isEqualTo(current.context().join(elsewhere.context()));
  }

  @Test
  void aWriteThatSupersedesNothingAddsASibling() {
    Siblings current = Writes.set(PEER, 1, "here");
    AssignedVersion assigned = assigned(current, Writes.add(KEY, "new"), Context.EMPTY, 0, NOW);
    assertThat(Writes.values(assigned.siblings())).containsExactlyInAnyOrder("here", "new");
    assertThat(assigned.superseded()).isEqualTo(Context.EMPTY);
  }

  @Test
  void aWriteWithAContextSupersedesOnlyThatContext() {
    Siblings seen = Writes.set(PEER, 1, "seen");
    Siblings current = Writes.plus(seen, PEER, 2, "unseen");
    Request.Write write = Writes.put(KEY, "new", seen.seen());
    AssignedVersion assigned = assigned(current, write, Context.EMPTY, 0, NOW);
    assertThat(Writes.values(assigned.siblings())).containsExactlyInAnyOrder("unseen", "new");
  }

  @Test
  void writeUnderThePolicyLatestSupersedesValuesFromBeforeThatPolicy() {
    Siblings before = Writes.set(PEER, 1, "before");
    Request.Write write = Writes.latest(Writes.add(KEY, "new"));
    AssignedVersion assigned = assigned(before, write, Context.EMPTY, 0, NOW);
    assertThat(Writes.values(assigned.siblings().join(before))).containsExactly("new");
  }

  @Test
  void keyIsDeadOnceItsLastVersionIsDeletedOrExpired() {
    Siblings deleted =
        assigned(Siblings.EMPTY, Writes.delete(KEY), Context.EMPTY, 0, NOW).siblings();
    assertThat(KeyIndex.deadFrom(deleted)).isEqualTo(NOW);
    Request.Write expiring = Writes.until(Writes.add(KEY, "expiring"), 9_000);
    Siblings both = assigned(deleted, expiring, Context.EMPTY, 0, NOW).siblings();
    assertThat(KeyIndex.deadFrom(both)).isEqualTo(9_000);
    assertThat(KeyIndex.deadFrom(both.join(Writes.set(PEER, 1, "lasting"))))
        .isEqualTo(KeyIndex.NEVER);
  }

  @Test
  void aDeleteLeavesATombstone() {
    AssignedVersion assigned =
        assigned(Writes.set(PEER, 1, "here"), Writes.delete(KEY), Context.EMPTY, 0, NOW);
    assertThat(assigned.siblings().versions()).singleElement().matches(v -> v.deleted());
  }

  @Test
  void theCounterRunsOverAllKeys() {
    assertThat(assign(KEY, "1").dot()).isEqualTo(new Dot(WRITER, 1));
    assertThat(assign(OTHER, "2").dot()).isEqualTo(new Dot(WRITER, 2));
    assertThat(assign(KEY, "3").dot()).isEqualTo(new Dot(WRITER, 3));
  }

  /** A prepared version may be stored later, or never. */
  @Test
  void onlyPlainOverwritesSupersedePreparedOnes() {
    NextVersion outcome =
        state.prepare(
            Siblings.EMPTY,
            Siblings.EMPTY,
            Writes.put(KEY, "prepared"),
            ClientContext.NOTHING,
            0,
            NOW);
    Siblings prepared = ((AssignedVersion) outcome).siblings();
    Siblings beside =
        assigned(Siblings.EMPTY, Writes.add(KEY, "beside"), Context.EMPTY, 0, NOW).siblings();
    assertThat(Writes.values(beside.join(prepared)))
        .containsExactlyInAnyOrder("prepared", "beside");
    Siblings plain = assigned(beside, Writes.put(KEY, "new"), Context.EMPTY, 0, NOW).siblings();
    assertThat(Writes.values(plain.join(prepared).join(beside))).containsExactly("new");
  }

  @Test
  void theNextVersionBuildsOnUnwrittenSiblings() {
    assign(KEY, "1");
    state.nextBatch(1000);
    Siblings waiting =
        assigned(state.pending(KEY), Writes.add(KEY, "2"), Context.EMPTY, 0, NOW).siblings();
    assertThat(Writes.values(waiting)).containsExactlyInAnyOrder("1", "2");
    assertThat(state.pending(KEY)).isEqualTo(waiting);
  }

  @Test
  void aTimestampIsAboveThoseOfSupersededVersions() {
    long late = HybridTime.ofMillis(5_000);
    Siblings lateSet = Writes.set(PEER, 5_000, "late");
    assertThat(lateSet.highestTimestamp()).isEqualTo(late);
    Siblings none = Siblings.EMPTY;
    Request.Write put = Writes.put(KEY, "x");
    assertThat(assigned(none, put, Context.EMPTY, 0, NOW).timestamp())
        .isEqualTo(HybridTime.ofMillis(NOW));
    assertThat(assigned(none, put, Context.EMPTY, late, NOW).timestamp()).isEqualTo(late + 1);
    assertThat(assigned(lateSet, put, Context.EMPTY, 0, NOW).timestamp()).isEqualTo(late + 1);
    Request.Write seen = Writes.put(KEY, "x", new ClientContext(Context.EMPTY, late));
    assertThat(assigned(none, seen, Context.EMPTY, 0, NOW).timestamp()).isEqualTo(late + 1);
  }

  @Test
  void tooManySiblingsAreRefusedAndNothingIsUsedUp() {
    ReplicaState limited = state(new ReplicaState.Limits(2, 1000));
    Siblings two = Writes.plus(Writes.set(PEER, 1, "a"), PEER, 2, "b");
    assertThat(Writes.assign(limited, two, Writes.add(KEY, "c"), Context.EMPTY, 0, NOW))
        .isEqualTo(new NextVersion.TooMany(3, 3));
    requireUntouched(limited);
  }

  @Test
  void siblingsTooLargeTogetherAreRefusedAndNothingIsUsedUp() {
    ReplicaState limited = state(new ReplicaState.Limits(10, 5));
    Siblings one = Writes.set(PEER, 1, "abc");
    assertThat(Writes.assign(limited, one, Writes.add(KEY, "def"), Context.EMPTY, 0, NOW))
        .isEqualTo(new NextVersion.TooMany(2, 6));
    requireUntouched(limited);
  }

  @Test
  void aSingleVersionMayExceedTheLimits() {
    ReplicaState limited = state(new ReplicaState.Limits(2, 5));
    Siblings two = Writes.plus(Writes.set(PEER, 1, "abc"), PEER, 2, "def");
    assertThat(Writes.assign(limited, two, Writes.put(KEY, "0123456789"), Context.EMPTY, 0, NOW))
        .isInstanceOf(AssignedVersion.class);
  }

  @Test
  void aContextWithUnassignedDotsIsRefusedAndNothingIsUsedUp() {
    for (Context future : List.of(Context.upTo(WRITER, 1), Context.ofDot(new Dot(WRITER, 1)))) {
      Request.Write write = Writes.put(KEY, "x", new ClientContext(future, 0));
      assertThat(Writes.assign(state, Siblings.EMPTY, write, Context.EMPTY, 0, NOW))
          .isEqualTo(new NextVersion.NeverAssigned(1, 0));
    }
    requireUntouched(state);
  }

  @Test
  void aReservedWriterIdIsRefused() {
    assertThatThrownBy(() -> new ReplicaState(Dot.DECIDED, RangeStatistics.NONE, Writes.NO_LIMITS))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void joiningKnownSiblingsDoesNothing() {
    Siblings current = Writes.plus(Writes.set(PEER, 1, "a"), PEER, 2, "b");
    assertThat(state.join(KEY, current, Writes.set(PEER, 1, "a"))).isSameAs(current);
    assertThat(state.join(KEY, current, Siblings.EMPTY)).isSameAs(current);
    requireUntouched(state);
  }

  @Test
  void joiningAddsNewVersions() {
    Siblings current = Writes.set(PEER, 1, "a");
    Siblings joined = state.join(KEY, current, Writes.set(PEER + 1, 1, "b"));
    assertThat(Writes.values(joined)).containsExactlyInAnyOrder("a", "b");
    assertThat(state.pending(KEY)).isEqualTo(joined);
    assertThat(state.isWaiting(KEY)).isTrue();
    assertThat(state.unwrittenBytes()).isPositive();
  }

  @Test
  void joinsHaveNoLimits() {
    ReplicaState limited = state(new ReplicaState.Limits(2, 1));
    Siblings many = Siblings.EMPTY;
    for (int i = 1; i <= 20; i++) {
      many = Writes.plus(many, PEER, i, "value");
    }
    assertThat(limited.join(KEY, Writes.set(WRITER + 1, 1, "x"), many).versions()).hasSize(21);
  }

  @Test
  void oneBatchIsWrittenAtATime() {
    assertThat(state.nextBatch(1000)).isNull();
    assign(KEY, "1");
    ReplicaState.Batch first = state.nextBatch(1000);
    assertThat(first.number()).isEqualTo(1);
    assertThat(first.after()).containsOnlyKeys(KEY);
    assign(OTHER, "2");
    assertThat(state.nextBatch(1000)).isNull();
    state.written();
    assertThat(state.nextBatch(1000).number()).isEqualTo(2);
  }

  @Test
  void keysAboveTheBatchSizeAreWrittenAndCountedWithTheNextBatch() {
    assign(KEY, "x".repeat(600));
    assign(OTHER, "y".repeat(600));
    ReplicaState.Batch first = state.nextBatch(1000);
    assertThat(first.after()).containsOnlyKeys(KEY);
    assertThat(first.statistics()).isEqualTo(new RangeStatistics(1, 600));
    state.written();
    ReplicaState.Batch second = state.nextBatch(1000);
    assertThat(second.after()).containsOnlyKeys(OTHER);
    assertThat(second.statistics()).isEqualTo(new RangeStatistics(2, 1200));
  }

  @Test
  void aFallbackNodeCountsOnFromItsHints() {
    AssignedVersion first = asFallback(Siblings.EMPTY, Writes.add(KEY, "1"));
    AssignedVersion second = asFallback(first.siblings(), Writes.add(KEY, "2"));
    assertThat(first.dot()).isEqualTo(new Dot(WRITER, 1));
    assertThat(second.dot()).isEqualTo(new Dot(WRITER, 2));
    assertThat(Writes.values(second.siblings())).containsExactlyInAnyOrder("1", "2");
  }

  private static AssignedVersion asFallback(Siblings current, Request.Write write) {
    return (AssignedVersion)
        VersionAssignment.onFallback(
            WRITER, current, write, ClientContext.NOTHING, 0, NOW, Writes.NO_LIMITS);
  }

  private AssignedVersion assign(Key key, String value) {
    Siblings pending = state.pending(key);
    Siblings current = pending == null ? Siblings.EMPTY : pending;
    return assigned(current, Writes.put(key, value), Context.EMPTY, 0, NOW);
  }

  private AssignedVersion assigned(
      Siblings current, Request.Write write, Context learned, long above, long now) {
    return (AssignedVersion) Writes.assign(state, current, write, learned, above, now);
  }

  private static void requireUntouched(ReplicaState state) {
    assertThat(state.pending(KEY)).isNull();
    assertThat(state.nextBatch(1000)).isNull();
    AssignedVersion next =
        (AssignedVersion)
            Writes.assign(state, Siblings.EMPTY, Writes.put(OTHER, "n"), Context.EMPTY, 0, NOW);
    assertThat(next.dot().counter()).isEqualTo(1);
    assertThat(state.statistics()).isEqualTo(RangeStatistics.NONE);
  }

  @Test
  void aCollectedKeyLeavesTheStatisticsAndKeepsNoValueInMemory() {
    Siblings held = Writes.plus(Writes.set(PEER, 1, "one"), PEER, 2, "three");
    ReplicaState full = new ReplicaState(WRITER, new RangeStatistics(2, 10), Writes.NO_LIMITS);
    full.collect(KEY, held);
    ReplicaState.Batch batch = full.nextBatch(100);
    assertThat(batch.after()).containsEntry(KEY, Siblings.EMPTY);
    assertThat(batch.statistics()).isEqualTo(new RangeStatistics(1, 2));
    assertThat(batch.before().get(KEY).digest()).isEqualTo(held.digest());
    assertThat(batch.before().get(KEY).valueBytes()).isZero();
  }

  @Test
  void aWriteDuringTheCollectionOfItsKeyCountsOnce() {
    ReplicaState full = new ReplicaState(WRITER, new RangeStatistics(1, 3), Writes.NO_LIMITS);
    full.collect(KEY, Writes.set(PEER, 1, "old"));
    full.join(KEY, full.pending(KEY), Writes.set(PEER, 2, "newer"));
    assertThat(full.nextBatch(100).statistics()).isEqualTo(new RangeStatistics(1, 5));
  }
}
