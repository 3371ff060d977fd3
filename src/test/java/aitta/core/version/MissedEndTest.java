package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.version.ObjectEnd.Ended;
import org.junit.jupiter.api.Test;

/** How an owner learns of an end that it has missed, and what it shows until then. */
class MissedEndTest {
  private final Owner a = new Owner(1);
  private final Owner b = new Owner(2);

  private static Ended ended(Siblings row, long now, ClientContext seen) {
    return ObjectEnd.of(row).ended(now, seen.ended(), seen.context());
  }

  /**
   * A client has read a 404 from an owner that had missed a prolongation, or whose clock is ahead.
   */
  @Test
  void anEndThatAClientTellsOfCountsUnlessItIsKnownToBeNone() {
    ClientContext seen = a.live(1000, 900).row.seen(1100);
    assertThat(ended(Siblings.EMPTY, 1100, seen)).isEqualTo(seen.ended());
    assertThat(ended(Siblings.EMPTY, 999, seen).millis()).isZero();
    assertThat(ended(a.live(2000, 950).row, 1100, seen).millis()).isZero();
  }

  @Test
  void aLongerLifeThatTheClientHasSeenReplacedDoesNotRefuteItsEnd() {
    b.row = a.live(5000, 900).row;
    ClientContext seen = b.touch(1000, 950).row.seen(1100);
    assertThat(ended(a.row, 1100, seen).millis()).isEqualTo(1000);
  }

  @Test
  void aWriterIsToldOfAnEndThatOnlyAnUnseenValueNotes() {
    a.live(1000, 900).put(0, 1100);
    assertThat(a.row.hasNotesUnseenBy(b.delete(1200).row)).isTrue();
    b.row = b.row.join(a.row);
    assertThat(a.put(0, 1300).row.hasNotesUnseenBy(b.delete(1400).row)).isFalse();
  }

  /** The value of B has not replaced the moment that A adds for its field. */
  @Test
  void aFieldInTheLastMomentOfALifeHasEndedByAWriteThatItHasMissed() {
    b.row = a.live(1000, 900).row;
    Version version = Life.version(new Dot(99, 1), HybridTime.ofMillis(999), false, "x");
    Siblings sent = Siblings.of(version).withObject(a.live(0, 999).row);
    AssignedVersion field =
        new AssignedVersion(sent, version.dot(), Context.EMPTY, sent.modifiedAt());
    Siblings row = b.put(0, 1000).row.join(a.row);
    assertThat(Owner.isShown(row, 999, 2000)).isFalse();
    assertThat(ObjectLife.hasEnded(field, row.seen())).isTrue();
    assertThat(ObjectLife.hasEnded(field, new Owner(3).put(0, 950).row.seen())).isFalse();
  }

  /** Else the field that it hides would show from 1000 on, and no feed would tell of that. */
  @Test
  void aValueLastsAsLongAsTheFieldsThatAreTouchedDuringItsLife() {
    Siblings row = a.put(1000, 910).row.join(b.touch(2000, 920).row);
    assertThat(row.hasLive(1999)).isTrue();
    assertThat(row.hasLive(2000)).isFalse();
    assertThat(Owner.isShown(row, 900, 2000)).isFalse();
    assertThat(a.row.join(new Owner(3).touch(2000, 1000).row).hasLive(1000)).isFalse();
  }

  /** An owner has missed the delete of the last field, whose time to live the number has. */
  @Test
  void aNumberHidesOlderFieldsForAsLongAsItIsShown() {
    Version field = Life.version(new Dot(99, 1), HybridTime.ofMillis(910), false, "x");
    Siblings row = a.live(5000, 900).add("4", 950, 1000).row;
    Siblings judged = row.with(Related.toFields(Context.ofDot(field.dot()), field));
    assertThat(ClientView.of(judged, false, 2000))
        .isInstanceOf(ClientView.One.class)
        .isEqualTo(ClientView.of(row, false, 2000));
  }
}
