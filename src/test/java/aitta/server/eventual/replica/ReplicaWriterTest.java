package aitta.server.eventual.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Key;
import aitta.core.request.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.eventual.replica.table.KeyIndex;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaWriterTest {
  private static final long WRITER = 1L << 20;
  private static final long PEER = 2L << 20;
  private static final Key KEY = Key.of("bucket", "key");
  private static final Key OTHER = Key.of("bucket", "other");
  private static final long NOW = 1_000;
  private final ReplicaWriter writer = writer(Writes.NO_LIMITS);

  private static ReplicaWriter writer(SiblingLimits limits) {
    return new ReplicaWriter(limits, () -> WRITER);
  }

  private static NextVersion prepare(
      ReplicaWriter writer,
      Siblings current,
      Request.Write write,
      Context read,
      long above,
      long now) {
    return writer.prepare(current, current, write, ClientContext.of(read), above, now);
  }

  @Test
  void overwriteWithoutACausalContextSupersedesTheVersionsOfAllOwners() {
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
  void writeSupersedesOnlyTheVersionsInItsCausalContext() {
    Siblings seen = Writes.set(PEER, 1, "seen");
    Siblings current = Writes.plus(seen, PEER, 2, "unseen");
    Request.Write write = Writes.put(KEY, "new", seen.seen());
    AssignedVersion assigned = assigned(current, write, Context.EMPTY, 0, NOW);
    assertThat(Writes.values(assigned.siblings())).containsExactlyInAnyOrder("unseen", "new");
  }

  @Test
  void writeSupersedesValuesStoredBeforeItsBucketSwitchedToLastWriteWins() {
    Siblings before = Writes.set(PEER, 1, "before");
    Request.Write write = Writes.latest(Writes.add(KEY, "new"));
    AssignedVersion assigned = assigned(before, write, Context.EMPTY, 0, NOW);
    assertThat(Writes.values(assigned.siblings().join(before))).containsExactly("new");
  }

  @Test
  void keyCanBeGarbageCollectedOnceItsLastVersionIsDeletedOrExpired() {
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
  void replicaUsesOneVersionCounterForAllKeys() {
    assertThat(assign(KEY, "1").dot()).isEqualTo(new Dot(WRITER, 1));
    assertThat(assign(OTHER, "2").dot()).isEqualTo(new Dot(WRITER, 2));
    assertThat(assign(KEY, "3").dot()).isEqualTo(new Dot(WRITER, 3));
  }

  /**
   * A prepared version may still be stored later, so a write with a causal context must not
   * supersede it.
   */
  @Test
  void pendingVersionIsSupersededOnlyByAnOverwriteWithoutACausalContext() {
    NextVersion outcome =
        writer.prepare(
            Siblings.EMPTY,
            Siblings.EMPTY,
            Writes.put(KEY, "prepared"),
            ClientContext.NOTHING,
            0,
            NOW);
    Siblings prepared = ((AssignedVersion) outcome).siblings();
    Siblings sibling =
        assigned(Siblings.EMPTY, Writes.add(KEY, "sibling"), Context.EMPTY, 0, NOW).siblings();
    assertThat(Writes.values(sibling.join(prepared)))
        .containsExactlyInAnyOrder("prepared", "sibling");
    Siblings plain = assigned(sibling, Writes.put(KEY, "new"), Context.EMPTY, 0, NOW).siblings();
    assertThat(Writes.values(plain.join(prepared).join(sibling))).containsExactly("new");
  }

  @Test
  void newVersionGetsAHigherTimestampThanTheVersionsThatItSupersedes() {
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
  void writeOverTheSiblingCountLimitIsRefusedWithoutAdvancingTheVersionCounter() {
    ReplicaWriter limited = writer(new SiblingLimits(2, 1000));
    Siblings two = Writes.plus(Writes.set(PEER, 1, "a"), PEER, 2, "b");
    assertThat(prepare(limited, two, Writes.add(KEY, "c"), Context.EMPTY, 0, NOW))
        .isEqualTo(new NextVersion.TooMany(3, 3));
    requireUntouched(limited);
  }

  @Test
  void writeOverTheSiblingSizeLimitIsRefusedWithoutAdvancingTheVersionCounter() {
    ReplicaWriter limited = writer(new SiblingLimits(10, 5));
    Siblings one = Writes.set(PEER, 1, "abc");
    assertThat(prepare(limited, one, Writes.add(KEY, "def"), Context.EMPTY, 0, NOW))
        .isEqualTo(new NextVersion.TooMany(2, 6));
    requireUntouched(limited);
  }

  @Test
  void writeAtASiblingLimitReplacesExpiredValuesAndTombstones() {
    Siblings live = Writes.set(PEER, 1, "a");
    Siblings expired =
        Siblings.of(new Version(new Dot(PEER + 1, 1), 1, false, false, NOW, "", "", new byte[4]));
    Siblings tombstone = Siblings.of(Version.tombstone(new Dot(PEER + 2, 1), 1, false));
    Siblings held = live.join(expired).join(tombstone);
    Request.Write write = Writes.add(KEY, "b");
    for (SiblingLimits limits : List.of(new SiblingLimits(3, 100), new SiblingLimits(10, 5))) {
      for (NextVersion next :
          List.of(
              prepare(writer(limits), held, write, Context.EMPTY, 0, NOW),
              VersionAssignment.onFallback(
                  WRITER, held, write, ClientContext.NOTHING, 0, NOW, limits))) {
        assertThat(next).isInstanceOf(AssignedVersion.class);
        assertThat(Writes.values(((AssignedVersion) next).siblings().join(held)))
            .containsExactlyInAnyOrder("a", "b");
      }
    }
    assertThat(prepare(writer(new SiblingLimits(2, 100)), held, write, Context.EMPTY, 0, NOW - 1))
        .isEqualTo(new NextVersion.TooMany(3, 6));
    assertThat(assigned(held, write, Context.EMPTY, 0, NOW).siblings().versions()).hasSize(4);
  }

  @Test
  void nodeWithALowerSizeLimitMergesSiblingsThatItWouldRefuseFromAClient() {
    SiblingLimits limits = new SiblingLimits(10, 1, 6);
    Siblings two = Writes.plus(Writes.set(PEER, 1, "abc"), PEER, 2, "def");
    assertThat(limits.canJoin(Siblings.EMPTY, two)).isTrue();
    assertThat(prepare(writer(limits), two, Writes.add(KEY, "g"), Context.EMPTY, 0, NOW))
        .isEqualTo(new NextVersion.TooMany(3, 7));
  }

  @Test
  void siblingSizeLimitDoesNotApplyToAKeyWithASingleVersion() {
    ReplicaWriter limited = writer(new SiblingLimits(2, 5));
    Siblings two = Writes.plus(Writes.set(PEER, 1, "abc"), PEER, 2, "def");
    assertThat(prepare(limited, two, Writes.put(KEY, "0123456789"), Context.EMPTY, 0, NOW))
        .isInstanceOf(AssignedVersion.class);
  }

  @Test
  void writeIsRefusedIfItsCausalContextContainsVersionsThatWereNeverCreated() {
    for (Context future : List.of(Context.upTo(WRITER, 1), Context.ofDot(new Dot(WRITER, 1)))) {
      Request.Write write = Writes.put(KEY, "x", new ClientContext(future, 0));
      assertThat(prepare(writer, Siblings.EMPTY, write, Context.EMPTY, 0, NOW))
          .isEqualTo(new NextVersion.NeverAssigned(1, 0));
    }
    requireUntouched(writer);
  }

  @Test
  void constructorRejectsAReservedVersionVectorId() {
    assertThatThrownBy(() -> new ReplicaWriter(Writes.NO_LIMITS, () -> Dot.DECIDED))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void fallbackNodeDerivesTheNextVersionCounterFromItsStoredHints() {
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
    return assigned(Siblings.EMPTY, Writes.put(key, value), Context.EMPTY, 0, NOW);
  }

  private AssignedVersion assigned(
      Siblings current, Request.Write write, Context learned, long above, long now) {
    return (AssignedVersion) prepare(writer, current, write, learned, above, now);
  }

  private static void requireUntouched(ReplicaWriter writer) {

    AssignedVersion next =
        (AssignedVersion)
            prepare(writer, Siblings.EMPTY, Writes.put(OTHER, "n"), Context.EMPTY, 0, NOW);
    assertThat(next.dot().counter()).isEqualTo(1);
  }
}
