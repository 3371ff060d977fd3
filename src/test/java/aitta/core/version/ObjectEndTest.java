package aitta.core.version;

import static aitta.core.version.Owner.isShown;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fields of an object whose owners write its row without knowing of each other. */
class ObjectEndTest {
  private static final long SEED = new Random().nextLong();

  private final Owner a = new Owner(1);
  private final Owner b = new Owner(2);

  @Test
  void whatIsOlderThanTheExpiryEndsWithItAndNothingElse() {
    a.live(1000, 900);
    assertThat(isShown(a.row, 950, 999)).isTrue();
    assertThat(isShown(a.row, 950, 1000)).isFalse();
    assertThat(isShown(a.row, 1000, 5000)).isTrue();
  }

  /** The clock of B is behind, so its delete gets the millisecond of the time to live. */
  @Test
  void aDeleteInTheMillisecondOfATimeToLiveCutsItShort() {
    b.row = a.live(1000, 900).row;
    b.delete(880);
    a.live(0, 1100);
    assertThat(isShown(a.row.join(b.row), 950, 1200)).isTrue();
  }

  @Test
  void aDeleteThatATimeToLiveFollowsInItsMillisecondDoesNot() {
    b.row = a.delete(900).row;
    b.live(1000, 880).live(0, 1100);
    assertThat(isShown(a.row.join(b.row), 950, 1200)).isFalse();
  }

  /** A writes down an end that B has prevented, then that of the next life, which was earlier. */
  @Test
  void anExpiryAfterOneThatWasNoneIsNoDelete() {
    b.row = a.live(2000, 900).row;
    a.live(0, 2100);
    a.row = a.row.join(b.delete(1000).live(1200, 1100).row);
    a.live(0, 2200);
    assertThat(ObjectEnd.of(a.row).replacedAt()).isEqualTo(HybridTime.ofMillis(1200));
  }

  /** A has missed the delete, and all of the short life after it. */
  @Test
  void aDeleteCutsAnExpiryShortThoughTheNextLifeHasExpired() {
    b.row = a.live(2000, 900).row;
    b.delete(1000).live(1200, 1100).live(0, 1300);
    a.live(0, 2100);
    assertThat(isShown(a.row.join(b.row), 1300, 2200)).isTrue();
  }

  /** Else a row that has missed the end would bring back what arrives late. */
  @Test
  void anEndIsKnownHoweverOftenTheObjectBeginsAnew() {
    a.live(1000, 900).live(3000, 2000).live(5000, 4000).delete(4100);
    assertThat(isShown(a.row, 950, 4200)).isFalse();
    assertThat(isShown(a.row, 4500, 9000)).isTrue();
  }

  /** A value and fields began at once, and both stayed. */
  @Test
  void aValueEndsWithTheFieldsThatGotATimeToLiveLater() {
    Siblings value =
        Siblings.of(Life.version(new Dot(99, 1), HybridTime.ofMillis(800), false, "x"));
    Siblings later =
        Siblings.of(Life.version(new Dot(99, 1), HybridTime.ofMillis(950), false, "x"));
    a.live(1000, 900);
    assertThat(value.join(a.row).hasLive(999)).isTrue();
    assertThat(value.join(a.row).hasLive(1000)).isFalse();
    assertThat(later.join(a.row).hasLive(1000)).isTrue();
    a.live(2000, 960); // has missed the later value
    assertThat(later.join(a.row).hasLive(1999)).isTrue();
    assertThat(later.join(a.row).hasLive(2000)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aFieldEndsByItsTimeToLiveBesideAValueOfTheSameMillisecond(int ticksLater) {
    long at = a.live(1000, 900).row.highestTimestamp() + ticksLater;
    Siblings row = Siblings.of(Life.version(new Dot(97, 1), at, false, "x")).join(a.row);
    assertThat(isShown(row, 900, 999)).isTrue();
    assertThat(isShown(row, 900, 1000)).isFalse();
    assertThat(row.hasLive(5000)).as("the value").isTrue();
  }

  /** A delete that has missed the value writes the end of the fields down. Then B adds to it. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aNumberOutlivesTheFieldsOfItsMillisecond(int ticksLater) {
    long at = a.live(1000, 900).row.highestTimestamp() + ticksLater;
    Siblings row = Siblings.of(Life.version(new Dot(97, 1), at, false, "5")).join(a.row);
    Version delete = Version.tombstone(new Dot(98, 1), HybridTime.ofMillis(1100), false);
    b.row = row.write(a.row.context(), delete.after(ObjectEnd.of(row).ended(1100)));
    assertThat(b.row.hasLive(1150)).isTrue();
    ClientView.One sum = (ClientView.One) ClientView.of(b.add("1", 1200, 0).row, true, 1300);
    assertThat(sum.version().value()).asString().isEqualTo("6");
  }

  private static Siblings written(long writer, long at, long until) {
    Dot dot = new Dot(writer, 1);
    return Siblings.of(Life.version(dot, HybridTime.ofMillis(at), false, "x").expiringAt(until));
  }

  @Test
  void fieldsDoNotEndBeforeTheValuesThatTheyHide() {
    assertThat(isShown(written(97, 800, 1000), 900, 1000)).isFalse();
    assertThat(isShown(written(97, 800, 1000).join(written(98, 800, 0)), 900, 1000)).isTrue();
  }

  @Test
  void theExpiryOfAValueThatADeleteHasMissedIsNotThatOfTheNextObject() {
    Siblings row = written(97, 800, 1000).join(b.delete(900).row);

    assertThat(isShown(row, 950, 5000)).isTrue();
    assertThat(isShown(row, 850, 1000)).isFalse();
  }

  @Test
  void anEndThatIsWrittenDownInErrorSparesConditionalFieldsToo() {
    b.row = a.live(1000, 900).row;
    Siblings row = b.delete(940).row.join(a.live(0, 1100).row);

    assertThat(written(Dot.CONDITIONAL, 960, 0).withObject(row).hasLive(1200)).isTrue();
    assertThat(written(Dot.CONDITIONAL, 930, 0).withObject(row).hasLive(1200)).isFalse();
  }

  @Test
  void aValueThatADeleteHasMissedIsNoPartOfTheNextNumberOnceItHasExpired() {
    Version ten = Life.version(new Dot(97, 1), HybridTime.ofMillis(800), false, "10");
    a.row = Siblings.of(ten.expiringAt(1000)).join(b.delete(900).row);

    ClientView shown = ClientView.of(a.live(0, 1100).add("1", 1100, 5000).row, true, 1200);

    assertThat(((ClientView.One) shown).version().value()).asString().isEqualTo("1");
  }

  @Test
  void aDeleteEndsTheTimeToLive() {
    a.live(1000, 900).delete(950);
    assertThat(isShown(a.row, 960, 5000)).isTrue();
  }

  @Test
  void whatASideHasProlongedLivesOnAlsoWhereTheEndWasWrittenDown() {
    a.live(1000, 900);
    b.row = a.row;
    b.live(2000, 950);
    a.live(0, 1100); // the first write after the expiry
    assertThat(isShown(a.row, 940, 1200)).isFalse();
    assertThat(isShown(a.row.join(b.row), 940, 1200)).isTrue();
    assertThat(isShown(a.row.join(b.row), 940, 2000)).isFalse();
    Owner d = new Owner(4); // has missed all that, and begins another object
    d.live(3000, 1500);
    assertThat(isShown(a.row.join(d.row), 940, 1600)).isFalse();
  }

  /** The second end is none, and has replaced the record of the first. */
  @Test
  void anEndThatIsWrittenDownInErrorBringsNoEarlierLifeBack() {
    a.live(1000, 900).live(3000, 2000);
    b.row = a.row;
    b.live(9000, 2500);
    a.live(4000, 3100).live(0, 4100);
    assertThat(isShown(a.row.join(b.row), 2100, 4200)).isTrue();
    assertThat(isShown(a.row.join(b.row), 950, 4200)).isFalse();
  }

  /** A's time to live records an end that was none, as B's shows until it expires itself. */
  @Test
  void anEndThatWasNoneStaysNoneOnceWhatShowedThatHasExpired() {
    a.live(1000, 900);
    b.row = a.row;
    b.live(2000, 950);
    b.row = b.row.join(a.live(1500, 1100).row);
    a.live(9000, 1400);
    b.live(0, 2100);
    assertThat(isShown(a.row.join(b.row), 940, 2200)).isTrue();
  }

  /** B has deleted the object before its time, and begun another one; A has missed that. */
  @Test
  void anEndThatIsWrittenDownInErrorIsForNothingLater() {
    a.live(1000, 900);
    b.row = a.row;
    b.delete(940);
    a.live(0, 1100);
    Siblings all = a.row.join(b.row);
    assertThat(isShown(all, 930, 1200)).isFalse();
    assertThat(isShown(all, 960, 1200)).isTrue();
    a.row = all;
    assertThat(isShown(a.live(5000, 2000).row, 960, 2100)).isTrue();
    assertThat(isShown(a.delete(3000).row, 930, 3100)).isFalse();
  }

  /** The same, where the object itself is a number. */
  @Test
  void suchAnEndTakesNothingOffTheNextNumber() {
    a.add("5", 900, 1000);
    b.row = a.row;
    b.delete(940).add("3", 960, 0);
    a.live(0, 1100);
    ClientView shown = ClientView.of(a.row.join(b.row), true, 1200);
    assertThat(((ClientView.One) shown).version().value()).asString().isEqualTo("3");
  }

  /** A has missed the delete; fields begin at an owner that has missed what A added. */
  @ParameterizedTest
  @ValueSource(longs = {920, 960})
  void theExpiryOfADeletedNumberIsNotThatOfTheNextFields(long added) {
    Dot dot = new Dot(97, 1);
    Version total =
        Life.version(dot, HybridTime.ofMillis(added), false, "5")
            .with(new Additions.Total(dot))
            .inLife(ObjectEnd.Ended.NOTHING, HybridTime.ofMillis(900), 1000);
    Siblings row = Siblings.of(total).join(b.delete(940).row);
    assertThat(ObjectEnd.of(row).expiresAtMillis()).isZero();
    assertThat(isShown(row, 980, 5000)).isTrue();
  }

  /** The clock of A is behind. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1000})
  void anAdditionHasToFollowADeleteThatItHasMissed(long until) {
    Siblings held = b.delete(940).row.join(a.add("5", 920, until).row);
    assertThat(held.timestampToExceed(a.row)).isEqualTo(HybridTime.ofMillis(940) + 1);
  }

  /** This owner may have missed a prolongation. */
  @Test
  void aTotalThatIsStillThereGetsAMarkerOnlyOnceItsEndIsWrittenDown() {
    Siblings field = new Owner(3).add("4", 950, 0).row.join(b.add("6", 1100, 0).row);
    ObjectEnd due = ObjectEnd.of(a.live(1000, 900).row);
    ObjectEnd written = ObjectEnd.of(a.live(0, 1100).row);
    assertThat(due.endedTotals(field, field, List.of()).versions()).isEmpty();
    assertThat(written.endedTotals(field, field, List.of()).versions()).hasSize(1);
  }

  @Test
  void aNewObjectHasNoTimeToLive() {
    a.live(1000, 900).live(0, 1500);
    assertThat(isShown(a.row, 1500, 99_999)).isTrue();
    assertThat(ObjectEnd.of(a.row).expiresAtMillis()).isZero();
  }

  @Test
  void anEndThatWasProlongedElsewhereDoesNotCutTheLongerLifeShort() {
    b.row = a.live(1000, 900).row;
    b.live(2000, 950);
    a.live(1500, 1100); // writes the end at 1000 down
    a.row = a.row.join(b.row);
    assertThat(isShown(a.row, 1100, 1999)).isTrue();
    assertThat(isShown(a.row, 1100, 2000)).isFalse();
    assertThat(isShown(a.live(0, 3000).row, 1100, 3000)).isFalse();
  }

  @Test
  void aTimeToLiveThatADeleteHasMissedIsNotThatOfTheNextObject() {
    a.live(2000, 900);
    b.row = b.delete(950).row.join(a.row);
    assertThat(isShown(b.row, 1000, 9000)).isTrue();
    assertThat(isShown(b.row, 920, 1999)).isTrue();
    assertThat(isShown(b.row, 920, 2000)).isFalse();
    assertThat(isShown(b.live(1500, 1100).row, 1000, 1500)).isFalse();
  }

  @Test
  void aTimeToLiveCountsThatIsSetAfterADeleteByAnOwnerThatHasMissedIt() {
    b.row = a.live(1000, 900).row;
    b.delete(920);
    a.live(2000, 950);
    a.row = a.row.join(b.row);
    assertThat(isShown(a.row, 950, 1999)).isTrue();
    assertThat(isShown(a.row, 950, 2000)).isFalse();
    assertThat(isShown(a.live(0, 1999).live(0, 3000).row, 950, 3000)).isFalse();
  }

  /** Only news from another owner can show that an end was none. */
  @Test
  void neitherTimeNorAWriteBringsBackWhatHasEndedAndATimeToLiveIsKept() {
    for (long seed = SEED; seed != SEED + 2_000; seed++) {
      Random random = new Random(seed);
      List<Owner> owners = List.of(new Owner(1), new Owner(2), new Owner(3));
      for (long now = 10; now < 300; now += 1 + random.nextInt(10)) {
        Owner owner = owners.get(random.nextInt(3));
        if (random.nextInt(3) == 0) {
          owner.row = owner.row.join(owners.get(random.nextInt(3)).row);
          continue;
        }
        Siblings before = owner.row;
        long until = random.nextBoolean() ? now + 5 + random.nextInt(60) : 0;
        if (random.nextInt(5) == 0) {
          owner.delete(now);
        } else if (until == 0) {
          owner.live(0, now);
        } else {
          owner.live(until, now);
          assertThat(isShown(owner.row, now, 9000)).as("seed %d at %d", seed, now).isFalse();
        }
        for (long written = 10; written < now; written += 3) {
          boolean isBack =
              !isShown(before, written, now)
                  && (isShown(owner.row, written, now) || isShown(before, written, now + 7));
          assertThat(isBack).as("seed %d at %d: what is from %d", seed, now, written).isFalse();
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9})
  void theOrderInWhichRowsComeTogetherDoesNotMatter(int number) {
    Random random = new Random(SEED + number);
    List<Owner> owners = List.of(new Owner(1), new Owner(2), new Owner(3));
    List<Siblings> rows = new ArrayList<>();
    for (int now = 1; now < 60; now++) {
      Owner owner = owners.get(random.nextInt(3));
      if (random.nextInt(3) == 0) {
        owner.row = owner.row.join(owners.get(random.nextInt(3)).row);
      } else if (random.nextInt(5) == 0) {
        owner.delete(now);
      } else {
        owner.live(random.nextBoolean() ? now + random.nextInt(20) : 0, now);
      }
      rows.add(owner.row);
    }
    Siblings all = rows.stream().reduce(Siblings.EMPTY, Siblings::join);
    for (int i = 0; i < 20; i++) {
      Collections.shuffle(rows, random);
      assertThat(rows.stream().reduce(Siblings.EMPTY, Siblings::join))
          .as("seed %d", SEED + number)
          .isEqualTo(all);
    }
    assertThat(SiblingsFormat.decode(SiblingsFormat.encode(all))).isEqualTo(all);
    Siblings field = Siblings.of(Life.version(new Dot(9, 1), 1, false, "x")).withObject(all);
    assertThat(SiblingsFormat.decode(SiblingsFormat.encode(field))).isEqualTo(field);
  }

  @Test
  void anExpiryThatALaterValueHasMissedIsNoSiblingOfItNorNewer() {
    b.row = a.live(1000, 900).row;
    Version value = Life.version(new Dot(99, 1), HybridTime.ofMillis(950), true, "x");
    Siblings row = a.row.write(a.row.context(), value).join(b.live(0, 1100).row);
    assertThat(row.versions()).hasSize(2);
    assertThat(ClientView.of(row, false, 1200)).isEqualTo(new ClientView.One(value));
    assertThat(ClientView.of(row, true, 1200)).isEqualTo(new ClientView.One(value));
  }

  @Test
  void aHiddenValueEndsWithTheFieldsThoughItsSiblingHasAnExpiry() {
    Siblings row = written(97, 700, 0).join(written(98, 800, 950)).join(b.live(1000, 900).row);
    assertThat(row.hasLive(999)).isTrue();
    assertThat(row.hasLive(1000)).isFalse();
  }

  @Test
  void fieldsLastAsLongAsAValueThatTheyHideAndThatExpiresLater() {
    Siblings row = written(97, 800, 5000).join(b.live(1000, 900).row);
    assertThat(ObjectEnd.of(row).expiresAtMillis()).isEqualTo(5000);
    assertThat(isShown(row, 950, 4999)).isTrue();
    assertThat(isShown(row, 950, 5000)).isFalse();
    assertThat(isShown(row.join(a.delete(850).row), 950, 1000)).isFalse();
    for (Siblings other : List.of(written(98, 850, 880), written(98, 700, 0))) {
      assertThat(isShown(row.join(other), 950, 4999)).as("beside %s", other).isTrue();
      assertThat(isShown(row.join(other), 950, 5000)).as("beside %s", other).isFalse();
    }
  }

  @Test
  void aValueThatFollowsATimeToLiveInItsMillisecondDoesNotEndWithIt() {
    a.delete(900).live(1000, 900);
    Version value = Life.version(new Dot(99, 1), a.row.highestTimestamp() + 1, false, "x");
    assertThat(a.row.join(Siblings.of(value)).hasLive(1000)).isTrue();
  }

  /** Its time to live, its timestamp or its running total may be those of the deleted object. */
  @Test
  void aFieldHasMissedEveryDeleteThatItsWriterDoesNotKnow() {
    b.row = a.live(1000, 800).row;
    ObjectEnd deleted = ObjectEnd.of(b.delete(850).row);
    Siblings field =
        Siblings.of(Life.version(new Dot(99, 1), HybridTime.ofMillis(900), false, "x"));
    assertThat(deleted.isMissedBy(field.withObject(a.row))).isTrue();
    assertThat(deleted.isMissedBy(field)).isTrue();
    assertThat(deleted.isMissedBy(field.withObject(b.row))).isFalse();
    assertThat(ObjectEnd.of(a.row).isMissedBy(field)).as("a time to live").isFalse();
  }

  /**
   * Its writer's clock is behind. A field that only comes late for an expiry has missed nothing.
   */
  @Test
  void aFieldHasMissedADeleteThoughItIsOlderThanTheExpiryBeforeThat() {
    b.row = a.live(1000, 800).row;
    Version field = Life.version(new Dot(99, 1), HybridTime.ofMillis(990), false, "x");
    Siblings sent = Siblings.of(field).withObject(a.row);
    assertThat(ObjectEnd.of(b.live(0, 1005).row).isMissedBy(sent)).isFalse();
    assertThat(ObjectEnd.of(b.delete(1010).row).isMissedBy(sent)).isTrue();
  }

  @Test
  void aFieldFollowsAnEndThatItsWriterKnowsWhateverItsClockSays() {
    Siblings row = a.live(1000, 800).delete(1010).row;
    long at = HybridTime.next(ObjectLife.floor(Siblings.EMPTY.withObject(row)), 990);
    assertThat(isShown(row, HybridTime.millis(at), 5000)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAdditionWithASlowClockHasToFollowTheWriteAfterAnExpiry(boolean isDelete) {
    a.add("5", 800, 1000);
    Siblings row = isDelete ? a.delete(1010).row : a.put(0, 1010).row;
    Siblings early = b.add("1", 990, 0).row;
    assertThat(row.join(early).timestampToExceed(early)).isGreaterThan(row.highestTimestamp());
    Siblings inTime = new Owner(3).add("1", 1011, 0).row;
    assertThat(row.join(inTime).timestampToExceed(inTime)).isLessThan(inTime.highestTimestamp());
  }

  /** It was to end the object at 800, and is written at 950, over the next time to live. */
  @Test
  void aTouchThatComesAfterItsOwnTimeEndsTheObject() {
    Siblings row = a.live(5000, 900).row;
    Version late =
        ObjectLife.timeToLive(
            row, new Dot(98, 1), HybridTime.ofMillis(950), 800, ObjectEnd.Ended.NOTHING);
    assertThat(isShown(row.write(ObjectLife.timesToLive(row, 0).context(), late), 901, 6000))
        .isFalse();
  }

  @Test
  void anExpiryBesideALaterDeleteDoesNotPassForADelete() {
    Siblings delete = b.delete(1100).row;
    a.row = a.add("1", 900, 1000).row.join(delete);
    assertThat(a.live(0, 1200).row.versions().stream().filter(Version::isClientWrite))
        .isEqualTo(delete.versions());
  }

  /** B has missed that the object has ended early, and that a number has followed. */
  @Test
  void anOwnerThatLacksAValueLeavesTheEndToThoseWhoHaveIt() {
    b.row = a.live(1000, 900).row;
    Version version = Life.version(new Dot(99, 1), HybridTime.ofMillis(1100), false, "x");
    Siblings field = Siblings.of(version);
    assertThat(ObjectLife.isEndMissedBy(field.withObject(a.row), b.row)).isTrue();
    Siblings number = new Owner(3).add("1", 990, 0).row;
    assertThat(ObjectLife.isEndMissedBy(field.withObject(number), b.row)).isFalse();
  }

  @Test
  void aTotalThatALaterDeleteHidesIsNoLiveField() {
    Version delete = Version.tombstone(new Dot(99, 1), HybridTime.ofMillis(950), true);
    Siblings field = a.add("1", 900, 0).row.join(Siblings.of(delete));
    assertThat(field.withObject(b.delete(800).row).hasLive(1000)).isFalse();
  }
}
