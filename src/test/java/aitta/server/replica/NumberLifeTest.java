package aitta.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.ClientView;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.NextVersion;
import aitta.core.version.ObjectLife;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** A key's number with times to live, at owners that miss what the other does. Times in ms. */
class NumberLifeTest {
  private static final Key KEY = Key.of("bucket", "number");

  private final Owner a = new Owner(1L << 40);
  private final Owner b = new Owner(1L << 41);

  private static final class Owner {
    private final ReplicaWriter writer = new ReplicaWriter(Writes.NO_LIMITS);
    private Siblings held = Siblings.EMPTY;
    private long clock; // hybrid

    Owner(long id) {
      writer.renew(id);
    }

    NextVersion write(Request.Write write, Context made, long now) {
      NextVersion outcome =
          VersionAssignment.withExpiry(
              write,
              held,
              0,
              now,
              until -> ObjectLife.updated(held, held, writer::ofObject, until, clock, now),
              own -> writer.next(own, own, write, ClientContext.of(made), clock, now));
      held = outcome instanceof AssignedVersion version ? held.join(version.siblings()) : held;
      return outcome;
    }

    Dot write(Request.Write write, long now) {
      return ((AssignedVersion) write(write, Context.EMPTY, now)).dot();
    }

    Dot add(int number, long now, long until) {
      return write(Writes.until(Writes.addition(KEY, "" + number), until), now);
    }
  }

  private void exchange() {
    a.held = a.held.join(b.held);
    b.held = a.held;
  }

  /** What is read once both have the same, as "sum until expiry". */
  private String read(long now) {
    exchange();
    return ClientView.of(a.held, false, now) instanceof ClientView.One one
        ? new String(one.version().value(), StandardCharsets.US_ASCII)
            + " until "
            + one.version().expiresAtMillis()
        : "nothing";
  }

  @Test
  void aNumberEndsThoughItIsAddedToInEachMillisecond() {
    a.add(1, 100, 1_000);
    a.add(1, 999, 1_899);
    a.add(1, 1_000, 1_900);
    a.add(1, 1_001, 1_901);
    assertThat(read(1_001)).isEqualTo("2 until 1900");
  }

  @Test
  void aTotalEndsWithItsNumberThoughItsTimestampIsLater() {
    a.add(1, 100, 1_000);
    a.clock = HybridTime.ofMillis(1_050);
    a.add(1, 990, 1_890);
    assertThat(read(999)).isEqualTo("2 until 1000");
    assertThat(read(1_000)).isEqualTo("nothing");
  }

  @Test
  void ofTwoLivesThatOverlapTheLaterEndHolds() {
    a.add(5, 100, 1_000);
    b.add(1, 500, 1_400);
    assertThat(read(1_200)).isEqualTo("6 until 1400");
  }

  @Test
  void aNumberThatBeginsLaterBringsNoEarlierOneBack() {
    a.add(5, 100, 1_000);
    b.add(1, 1_100, 2_000);
    assertThat(read(1_200)).isEqualTo("1 until 2000");
    a.add(2, 1_300, 2_200);
    assertThat(read(1_400)).isEqualTo("3 until 2000");
  }

  @Test
  void whatIsAddedWithoutATimeToLiveEndsWithTheNumberAndIsCollected() {
    a.add(5, 100, 1_000);
    b.add(1, 500, 0);
    assertThat(read(1_000)).isEqualTo("nothing");
    assertThat(a.held.hasLive(1_000)).isFalse();
    assertThat(KeyIndex.deadFrom(a.held)).isEqualTo(1_000);
  }

  @Test
  void aValueOutlivesTheEndThatAnOwnerWritesDownWhoHasMissedIt() {
    a.add(5, 100, 1_000);
    exchange();
    b.write(Writes.put(KEY, "100"), 300);
    b.add(10, 400, 0);
    a.add(1, 500, 0);
    a.add(2, 1_100, 0);
    assertThat(read(1_200)).isEqualTo("112 until 0");
  }

  @Test
  void whatADeleteHasMissedEndsAloneInItsTime() {
    a.add(5, 100, 1_000);
    b.write(Writes.delete(KEY), 300);
    b.add(1, 400, 0);
    assertThat(read(1_000)).isEqualTo("1 until 0");
  }

  @Test
  void anAdditionAfterADeleteThatItsOwnerHasMissedHasItsOwnTimeToLive() {
    a.add(5, 100, 1_000);
    exchange();
    b.write(Writes.delete(KEY), 300);
    a.add(1, 400, 1_300);
    assertThat(read(1_200)).isEqualTo("1 until 1300");
  }

  /** The clock of a is ahead, so the delete gets the millisecond of the first addition. */
  @Test
  void aDeleteInTheMillisecondInWhichANumberBeganEndsItsTimeToLive() {
    a.add(5, 100, 1_000);
    exchange();
    b.write(Writes.delete(KEY), 60);
    a.add(1, 400, 1_300);
    assertThat(read(1_200)).isEqualTo("1 until 1300");
  }

  @Test
  void aNumberThatBeginsInTheMillisecondOfADeleteKeepsItsFirstTimeToLive() {
    a.write(Writes.delete(KEY), 100);
    a.add(5, 100, 1_000);
    a.add(1, 400, 1_300);
    assertThat(read(999)).isEqualTo("6 until 1000");
  }

  /** The clock of a is behind, and it hears of the delete before it renews its total. */
  @Test
  void anAdditionThatIsMovedBehindADeleteKeepsItsTimeToLive() {
    b.add(5, 100, 0);
    exchange();
    b.write(Writes.delete(KEY), 300);
    Request.Write addition = Writes.until(Writes.addition(KEY, "1"), 1_300);
    Dot first = a.write(addition, 290);
    exchange();
    a.write(addition, Context.ofDot(first), 295);
    assertThat(read(1_200)).isEqualTo("1 until 1300");
  }

  @Test
  void aValueThatIsReplacedElsewhereGivesTheNextNumberNoEnd() {
    a.write(Writes.until(Writes.put(KEY, "100"), 5_000), 100);
    exchange();
    b.write(Writes.until(Writes.put(KEY, "200"), 1_000), 200);
    b.add(4, 1_100, 0);
    aHearsByAField();
    a.add(5, 1_200, 0);
    assertThat(read(6_000)).isEqualTo("9 until 0");
  }

  @Test
  void aTotalThatIsDeletedElsewhereTakesNoEndFromTheNextNumber() {
    a.add(5, 100, 0);
    exchange();
    b.write(Writes.delete(KEY), 200);
    b.add(4, 300, 1_000);
    aHearsByAField();
    a.add(1, 1_200, 2_000);
    assertThat(read(1_900)).isEqualTo("1 until 2000");
  }

  /** The value of b and the delete of c have each missed the other, and the last addition. */
  @Test
  void anAdditionBesideAValueThatADeleteHasLeftKeepsItsTimeToLive() {
    a.add(5, 100, 1_000);
    exchange();
    b.write(Writes.until(Writes.put(KEY, "100"), 2_000), 200);
    Owner c = new Owner(1L << 42);
    c.held = a.held;
    a.add(1, 300, 3_000);
    c.write(Writes.delete(KEY), 400);
    a.held = a.held.join(c.held);
    exchange();
    a.add(1, 500, 4_000);
    assertThat(read(4_000)).isEqualTo("nothing");
  }

  /** Beside a value or a total, a field brings tombstones without their context. */
  private void aHearsByAField() {
    a.held = a.held.join(Siblings.EMPTY.withObject(b.held).related().ends());
  }

  @Test
  void aNumberWithoutEndThatADeleteHasLeftGetsNoneByAnAddition() {
    b.add(5, 100, 0);
    a.write(Writes.delete(KEY), 300);
    exchange();
    a.add(1, 400, 1_300);
    assertThat(read(2_000)).isEqualTo("6 until 0");
  }

  @Test
  void anAdditionAfterAValueThatItsOwnerHasMissedBeginsANumberIfThatHasExpired() {
    a.add(5, 100, 1_000);
    exchange();
    b.write(Writes.until(Writes.put(KEY, "100"), 400), 300);
    a.add(1, 500, 1_400);
    assertThat(read(600)).isEqualTo("1 until 1400");
  }

  @Test
  void anAdditionEndsWithAValueThatItsOwnerHasMissed() {
    a.add(5, 100, 1_000);
    exchange();
    b.write(Writes.until(Writes.put(KEY, "100"), 700), 300);
    a.add(1, 500, 1_400);
    assertThat(read(600)).isEqualTo("101 until 700");
    assertThat(read(700)).isEqualTo("nothing");
  }

  @Test
  void suchAnAdditionStaysEndedOnceTheEndOfTheValueIsWrittenDown() {
    a.add(5, 100, 1_000);
    exchange();
    b.write(Writes.until(Writes.put(KEY, "100"), 400), 200);
    a.add(1, 300, 1_200);
    b.add(2, 500, 700);
    assertThat(read(600)).isEqualTo("2 until 700");
  }

  @Test
  void aValueThatHasExpiredIsNoDeleteOfItsSibling() {
    a.write(Writes.until(Writes.put(KEY, "100"), 1_000), 100);
    b.write(Writes.until(Writes.put(KEY, "10"), 300), 200);
    b.add(1, 400, 0);
    assertThat(read(500)).isEqualTo("101 until 1000");
  }

  @Test
  void aLifeThatIsCutStillProlongsWhatWasToEndBefore() {
    Owner c = new Owner(1L << 42);
    a.add(1, 100, 150);
    b.add(10, 120, 1_000);
    c.write(Writes.until(Writes.put(KEY, "100"), 1_100), 300);
    b.held = b.held.join(c.held);
    assertThat(read(400)).isEqualTo("111 until 1100");
  }

  /** It sends only what it has written since its start. */
  @Test
  void anOwnerThatHasNotCaughtUpLeavesTheEndAsItIs() {
    a.add(5, 100, 0);
    exchange();
    Request.Write add = Writes.until(Writes.addition(KEY, "1"), 1_000);
    NextVersion next = b.writer.next(b.held, Siblings.EMPTY, add, ClientContext.NOTHING, 0, 200);
    b.held = ((AssignedVersion) next).siblings();
    assertThat(read(2_000)).isEqualTo("6 until 0");
  }

  @Test
  void additionsThatAValueHasHiddenInALatestBucketDoNotComeBack() {
    a.add(5, 100, 0);
    b.write(Writes.latest(Writes.add(KEY, "0")), 200);
    assertThat(read(250)).isEqualTo("0 until 0");
    a.add(1, 300, 0);
    assertThat(read(350)).isEqualTo("1 until 0");
  }

  @Test
  void aValueInALatestBucketReplacesTheTotalsOfItsOwnerWhateverItsContext() {
    a.add(5, 100, 0);
    exchange();
    b.write(Writes.latest(Writes.add(KEY, "0")), 200);
    a.add(1, 300, 0);
    assertThat(read(350)).isEqualTo("1 until 0");
  }

  /** The clock of b is ahead; a has to make its addition newer before it answers. */
  @Test
  void anAdditionThatWasHiddenCountsOnceItIsNewer() {
    b.write(Writes.latest(Writes.put(KEY, "100")), 900);
    Dot first = a.add(1, 100, 0);
    exchange();
    a.write(Writes.addition(KEY, "1"), Context.ofDot(first), 101);
    assertThat(read(102)).isEqualTo("101 until 0");

    b.write(Writes.latest(Writes.put(KEY, "200")), 2_000);
    Dot second = a.add(1, 200, 0);
    exchange();
    a.add(10, 201, 0);
    a.write(Writes.addition(KEY, "1"), Context.ofDot(second), 202);
    assertThat(read(203)).isEqualTo("211 until 0");
  }

  @Test
  void aDeletedFieldOfAnObjectWithATimeToLiveStaysDeletedBesideAnOlderValue() {
    Siblings object =
        ObjectLife.updated(Siblings.EMPTY, Siblings.EMPTY, () -> new Dot(8, 1), 9_000, 0, 1);
    Siblings field =
        Writes.set(1L << 40, 1, "old")
            .write(
                Context.EMPTY,
                Version.tombstone(new Dot(1L << 41, 1), HybridTime.ofMillis(5), true));
    assertThat(ClientView.of(field.withObject(object), true, 10))
        .isEqualTo(ClientView.Nothing.INSTANCE);
  }

  /** The value of b has replaced a total, so it leaves a marker as that of c wins. */
  @Test
  void aValueThatHasLostInALatestBucketIsNoDelete() {
    Owner c = new Owner(1L << 42);
    a.add(5, 100, 1_000);
    exchange();
    b.write(Writes.latest(Writes.put(KEY, "0")), 200);
    c.write(Writes.latest(Writes.until(Writes.put(KEY, "100"), 500)), 300);
    a.add(1, 400, 0);
    b.held = b.held.join(c.held);
    assertThat(read(450)).isEqualTo("101 until 500");
  }

  @Test
  void aNumberEndsWithFieldsThatBeganBesideItAtAnOwnerThatMissedADelete() {
    a.held = ObjectLife.updated(a.held, a.held, a.writer::ofObject, 1_000, 0, 100);
    exchange();
    b.write(Writes.delete(KEY), 300);
    b.add(4, 400, 0);
    a.held = ObjectLife.updated(a.held, a.held, a.writer::ofObject, 2_000, 0, 500);
    assertThat(read(600)).isEqualTo("4 until 2000");
  }
}
