package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Checks which versions a write supersedes, depending on its context. */
class SupersededVersionsTest {
  private final SingleKeyCoordinator a = new SingleKeyCoordinator(0xa0000);
  private final SingleKeyCoordinator b = new SingleKeyCoordinator(0xb0000);

  @Test
  void writeSupersedesExactlyTheVersionsInItsCausalContext() {
    ClientContext first = a.put("one", ClientContext.NOTHING);
    a.put("two", ClientContext.NOTHING);
    a.put("three", first);
    assertThat(a.values()).isEqualTo("two three");
  }

  @Test
  void aWriteWithoutContextSupersedesNothing() {
    a.put("one", ClientContext.NOTHING);
    a.put("two", ClientContext.NOTHING);
    assertThat(a.values()).isEqualTo("one two");
  }

  @Test
  void writeReplacesAllSiblingsIfItsCausalContextCoversThemAll() {
    a.put("one", ClientContext.NOTHING);
    b.put("two", ClientContext.NOTHING);
    a.receives(b.siblings);
    assertThat(a.values()).isEqualTo("one two");
    a.put("both", a.siblings.seen());
    b.receives(a.siblings);
    assertThat(b.values()).isEqualTo("both");
  }

  @Test
  void deleteWithAStaleCausalContextDoesNotRemoveTheNewerVersion() {
    ClientContext old = a.put("one", ClientContext.NOTHING);
    b.receives(a.siblings);
    a.put("two", old);
    b.delete(old);
    assertThat(b.values()).isEqualTo("deleted");
    b.receives(a.siblings);
    assertThat(b.values()).isEqualTo("two deleted");
    assertThat(b.siblings.hasLive(0)).isTrue();
  }

  @Test
  void writeSupersedesVersionsInItsContextEvenIfTheCoordinatorNeverStoredThem() {
    ClientContext seen = a.put("one", ClientContext.NOTHING);
    b.put("two", seen);
    assertThat(b.values()).isEqualTo("two");
    b.receives(a.siblings);
    assertThat(b.values()).isEqualTo("two");
    a.receives(b.siblings);
    assertThat(a.siblings).isEqualTo(b.siblings);
  }

  @Test
  void supersedingASiblingKeepsEarlierSiblingsFromTheSameWriter() {
    a.put("one", ClientContext.NOTHING);
    ClientContext second = a.skip(3).put("two", ClientContext.NOTHING);
    b.put("three", second); // Coordinator b has seen neither version.
    assertThat(b.siblings.context().covers(new Dot(a.writer, 1))).isFalse();
    b.receives(a.siblings);
    assertThat(b.values()).isEqualTo("one three");
    a.receives(b.siblings);
    assertThat(a.values()).isEqualTo("one three");
  }

  @Test
  void mergingAnOlderStateDoesNotResurrectASupersededSibling() {
    a.put("one", ClientContext.NOTHING);
    Siblings older = a.siblings;
    ClientContext second = a.put("two", ClientContext.NOTHING);
    b.put("three", second);
    b.receives(older);
    assertThat(b.values()).isEqualTo("one three");
    b.receives(a.siblings);
    assertThat(b.values()).isEqualTo("one three");
    assertThat(b.siblings.context().size())
        .as("the vector has absorbed the single dot")
        .isEqualTo(2);
  }

  @Test
  void replicaThatHasSeenAllCurrentVersionsMayStillHoldASupersededOne() {
    ClientContext one = a.put("one", ClientContext.NOTHING);
    b.receives(a.siblings);
    a.put("two", one);
    Dot two = a.last();
    b.put("three", new ClientContext(Context.ofDot(two), a.siblings.highestTimestamp()));
    assertThat(b.values()).isEqualTo("one three");
    assertThat(b.siblings.digest().lacksVersionOf(a.siblings.digest())).isFalse();
    assertThat(b.siblings.includes(a.siblings)).isFalse();
    b.receives(a.siblings);
    assertThat(b.values()).isEqualTo("three");
  }

  @Test
  void lastWriteWinsRegardlessOfArrivalOrder() {
    a.putLatest("early", ClientContext.NOTHING, 10);
    b.putLatest("late", ClientContext.NOTHING, 20);
    Siblings early = a.siblings;
    a.receives(b.siblings);
    b.receives(early);
    assertThat(a.values()).isEqualTo("late");
    assertThat(b.siblings).isEqualTo(a.siblings);
  }

  @Test
  void lastWriteWinsBreaksTimestampTiesByDot() {
    a.putLatest("a", ClientContext.NOTHING, 10);
    b.putLatest("b", ClientContext.NOTHING, 10);
    a.receives(b.siblings);
    assertThat(a.values()).isEqualTo("b");
  }

  @Test
  void lastWriteWinsLoserDoesNotReappearAfterTheWinnerIsSuperseded() {
    a.putLatest("beaten", ClientContext.NOTHING, 10);
    Siblings beaten = a.siblings;
    SingleKeyCoordinator c = new SingleKeyCoordinator(0xc0000);
    ClientContext winner = b.putLatest("winner", ClientContext.NOTHING, 20);
    c.put("after", winner); // Coordinator c has never received the winner.
    Siblings one = b.siblings.join(beaten).join(c.siblings);
    Siblings other = b.siblings.join(c.siblings).join(beaten);
    assertThat(one).isEqualTo(other);
    assertThat(one.versions()).containsExactlyElementsOf(c.siblings.versions());
  }

  @Test
  void timestampsResolveConflictsOnlyBetweenVersionsWrittenUnderLastWriteWins() {
    a.put("kept", ClientContext.NOTHING); // This version is written at 1000 ms.
    b.putLatest("latest", ClientContext.NOTHING, HybridTime.ofMillis(9000));
    a.receives(b.siblings);
    assertThat(a.values()).isEqualTo("kept latest");
    a.putLatest("late", ClientContext.NOTHING, 5);
    assertThat(a.values())
        .as("the last write has an older timestamp and loses")
        .isEqualTo("kept latest");
  }

  @Test
  void lastWriteWinsRejectsAnOverwriteWhoseTimestampIsOlderThanTheReplacedVersion() {
    ClientContext seen = a.putLatest("one", ClientContext.NOTHING, 20);
    assertThatThrownBy(() -> a.putLatest("two", seen, 10))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("must be newer than the superseded");
    assertThat(a.values()).isEqualTo("one");
    ClientContext unmarked = a.put("unmarked", seen);
    ClientContext alone = new ClientContext(Context.ofDot(a.last()), unmarked.timestamp());
    assertThatThrownBy(() -> a.putLatest("three", alone, 10))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(a.values()).isEqualTo("unmarked");
  }

  /**
   * On equal timestamps the dot decides, so the losing writer must retry with a higher timestamp.
   */
  @Test
  void writerThatLosesATimestampTieMustUseAHigherTimestamp() {
    Siblings one = latestAt(7, new Dot(1, 1));
    Siblings other = latestAt(7, new Dot(2, 1));
    Siblings joined = one.join(other);
    Siblings winner = joined.newest().equals(one.newest()) ? one : other;
    Siblings loser = winner == one ? other : one;
    assertThat(joined.timestampToExceed(winner)).isEqualTo(7);
    assertThat(joined.timestampToExceed(loser)).isEqualTo(8);
    assertThat(joined.timestampToExceed(latestAt(6, new Dot(3, 1)))).isEqualTo(7);
  }

  private static Siblings latestAt(long timestamp, Dot dot) {
    return Siblings.EMPTY.write(Context.EMPTY, Version.tombstone(dot, timestamp, true));
  }
}
