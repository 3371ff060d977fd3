package aitta.core.version;

import static aitta.core.version.Owner.isShown;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** What a row remembers of replaced versions, against owners that have missed those. */
class PastTest {
  private final Owner a = new Owner(1);
  private final Owner b = new Owner(2);

  private Siblings both() {
    return SiblingsFormat.decode(SiblingsFormat.encode(a.row)).join(b.row);
  }

  @Test
  void aValueThatHasExpiredStillCutsTheLifeBeforeIt() {
    b.row = a.live(9000, 100).row;
    a.put(300, 200).live(0, 400);
    b.live(0, 9100);
    assertThat(isShown(both(), 400, 9200)).isTrue();
  }

  @Test
  void anExpiryThatATouchHasReplacedEndsNothing() {
    b.row = a.live(9000, 100).row;
    a.touch(300, 200).live(0, 400);
    b.live(0, 8999).live(0, 9100); // the first gives it another moment
    assertThat(isShown(both(), 400, 9200)).isTrue();
    assertThat(isShown(both(), 100, 9200)).isFalse();
  }

  @Test
  void anOwnerThatHasMissedATouchBringsNothingBack() {
    b.row = a.live(9000, 100).row;
    a.touch(300, 200);
    b.live(20_000, 400);
    assertThat(isShown(both(), 100, 500)).isFalse();
    assertThat(isShown(both(), 400, 19_999)).isTrue();
  }

  @Test
  void ofTwoTouchesAtOnceTheLaterExpiryHoldsThoughItWasAskedForFirst() {
    b.row = a.live(9000, 100).row;
    b.touch(5000, 150);
    a.touch(300, 200).live(0, 400);
    assertThat(isShown(both(), 100, 4999)).isTrue();
    b.live(7000, 4000);
    assertThat(isShown(both(), 100, 6999)).isTrue();
    assertThat(isShown(both(), 100, 7000)).isFalse();
  }

  /** So it comes with a field, if there is a value in its row. */
  @Test
  void aTouchHoldsThatComesWithoutItsContext() {
    a.row = b.live(9000, 100).row;
    a.row = Siblings.of(a.touch(300, 200).row.versions().get(0));
    assertThat(ObjectEnd.of(both()).expiresAtMillis()).isEqualTo(300);
  }

  @Test
  void aTouchKeepsTheEndOfATimeToLiveThatIsOver() {
    assertThat(isShown(a.live(300, 100).touch(9000, 500).row, 100, 600)).isFalse();
  }

  @Test
  void anEndThatIsNoneLeavesTheOneBeforeIt() {
    a.live(300, 100).live(700, 600).live(0, 800);
    b.live(9000, 500);
    assertThat(isShown(both(), 600, 900)).isTrue();
    assertThat(isShown(both(), 100, 900)).isFalse();
  }

  @Test
  void aDeleteInTheMillisecondOfAnExpiryIsADelete() {
    assertThat(a.live(300, 100).delete(300).row.versions()).allMatch(Version::isClientWrite);
  }

  @Test
  void aRowStaysSmallHoweverOftenItsObjectEnds() {
    for (long now = 1_800_000_000_000L, lives = 0; lives < 1000; lives++, now += 1000) {
      a.live(now + 9000, now).touch(now + 500, now + 100);
    }
    assertThat(SiblingsFormat.encode(a.row).length).isLessThan(350);
  }

  /** The bytes are in data directories and backups, so they never change. */
  @Test
  void aStoredPastIsRead() {
    String stored =
        "010100000000000100010600000200010100000000012c00000024ac02c80100008080280180"
            + "80a00680809003a846c445028080a006ac02c90180802832280000050000000001900000bc05"
            + "000a8f0300ac02c801000000";
    Siblings row = SiblingsFormat.decode(HexFormat.of().parseHex(stored));

    assertThat(row).isEqualTo(a.put(50, 10).live(9000, 100).touch(300, 200).live(700, 400).row);
    assertThat(row.versions().get(0).past().expiries())
        .extracting(Past.Expiry::millis)
        .containsExactly(300L, 50L);
  }

  /** Such a row has an expiry at 1000 that was asked for at 900, and no past. */
  @Test
  void rowsOfOlderBuildsEndTheSame() {
    Dot dot = new Dot(7, 1);
    Version expiry = Version.tombstone(dot, HybridTime.ofMillis(2000), false);
    expiry = expiry.after(new ObjectEnd.Ended(1000, 900)).writtenAt(HybridTime.ofMillis(1000));
    a.row = Siblings.of(expiry);
    assertThat(expiry.isExpiry()).isTrue();
    assertThat(isShown(both(), 960, 0)).isFalse();
    b.delete(950);
    assertThat(isShown(both(), 960, 2000)).isTrue();
  }
}
