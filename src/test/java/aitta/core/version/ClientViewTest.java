package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks how siblings are presented to clients under both conflict policies. */
class ClientViewTest {
  private static final long NOW = 10_000;

  @Test
  void unwrittenKeyReadsAsAbsent() {
    assertThat(ClientView.of(Siblings.EMPTY, false, NOW)).isEqualTo(ClientView.Nothing.INSTANCE);
    assertThat(ClientView.of(Siblings.EMPTY, true, NOW)).isEqualTo(ClientView.Nothing.INSTANCE);
    assertThat(ClientView.Nothing.INSTANCE.currentEtag()).isNull();
  }

  @Test
  void aSingleVersionIsShownUnchanged() {
    Version live = live(1, 5);
    for (boolean latest : new boolean[] {false, true}) {
      ClientView view = ClientView.of(siblings(live), latest, NOW);
      assertThat(view).isEqualTo(new ClientView.One(live));
      assertThat(view.currentEtag()).isEqualTo(live.etag());
    }
  }

  @Test
  void keyWithOnlyTombstonesOrExpiredVersionsReadsAsAbsent() {
    Siblings gone = siblings(deleted(1, 5), expiring(2, 6, NOW), deleted(3, 7));
    assertThat(ClientView.of(gone, false, NOW)).isEqualTo(ClientView.Nothing.INSTANCE);
    assertThat(ClientView.of(gone, true, NOW)).isEqualTo(ClientView.Nothing.INSTANCE);
  }

  @Test
  void readReturnsConcurrentTombstonesAlongWithLiveSiblings() {
    Siblings mixed = siblings(live(1, 5), deleted(2, 9), expiring(3, 7, NOW));
    ClientView.Several before = (ClientView.Several) ClientView.of(mixed, false, NOW - 1);
    ClientView.Several after = (ClientView.Several) ClientView.of(mixed, false, NOW);
    assertThat(before.versions()).isEqualTo(mixed.versions());
    assertThat(after.versions()).extracting(Version::dot).isEqualTo(dots(mixed));
    assertThat(after.versions()).extracting(Version::deleted).containsExactly(false, true, true);
    assertThat(after.versions().get(2).value()).as("the value of the expired version").isEmpty();
    assertThat(after.etag()).as("a version has expired").isNotEqualTo(before.etag());
  }

  private static List<Dot> dots(Siblings siblings) {
    return siblings.versions().stream().map(Version::dot).toList();
  }

  @Test
  void lastWriteWinsAlsoAppliesToVersionsWrittenUnderTheSiblingsPolicy() {
    Siblings mixed = siblings(live(1, 5), live(2, 9), live(3, 7));
    assertThat(ClientView.of(mixed, true, NOW))
        .isEqualTo(new ClientView.One(mixed.versions().get(1)));
    Version marked = SingleKeyCoordinator.version(new Dot(0x40000, 1), 8, true, "marked");
    assertThat(ClientView.of(mixed.write(Context.EMPTY, marked), true, NOW))
        .isEqualTo(new ClientView.One(mixed.versions().get(1)));
    Version newest = SingleKeyCoordinator.version(new Dot(0x50000, 1), 10, true, "newest");
    assertThat(ClientView.of(mixed.write(Context.EMPTY, newest), true, NOW))
        .isEqualTo(new ClientView.One(newest));
  }

  @Test
  void lastWriteWinsKeyIsAbsentIfItsNewestVersionIsDeletedOrExpired() {
    assertThat(ClientView.of(siblings(live(1, 5), deleted(2, 9)), true, NOW))
        .isEqualTo(ClientView.Nothing.INSTANCE);
    Siblings expiring = siblings(live(1, 5), expiring(2, 9, NOW));
    assertThat(ClientView.of(expiring, true, NOW)).isEqualTo(ClientView.Nothing.INSTANCE);
    assertThat(ClientView.of(expiring, true, NOW - 1))
        .isEqualTo(new ClientView.One(expiring.versions().get(1)));
  }

  @Test
  void lastWriteWinsBreaksTimestampTiesByDot() {
    Siblings even = siblings(live(2, 5), live(1, 5));
    assertThat(ClientView.of(even, true, NOW).currentEtag()).isEqualTo(live(2, 5).etag());
  }

  @Test
  void versionExpiresExactlyAtItsExpiryTime() {
    Version version = expiring(1, 5, NOW);
    assertThat(version.isLive(NOW - 1)).isTrue();
    assertThat(version.isLive(NOW)).isFalse();
    assertThat(version.isLive(Long.MAX_VALUE)).isFalse();
    assertThat(live(1, 5).isLive(Long.MAX_VALUE)).as("an expiry time of 0 never expires").isTrue();
  }

  @Test
  void etagChangesWheneverASiblingIsAddedOrRemoved() {
    List<Version> versions = List.of(live(1, 5), live(2, 5), deleted(3, 5), live(11, 5));
    Set<String> tags = new HashSet<>();
    int views = 0;
    for (int subset = 0; subset < 16; subset++) {
      List<Version> some = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        if ((subset >> i & 1) == 1) {
          some.add(versions.get(i));
        }
      }
      ClientView view = ClientView.of(siblings(some.toArray(Version[]::new)), false, NOW);
      if (view != ClientView.Nothing.INSTANCE) {
        assertThat(view.currentEtag()).matches("[0-9a-f]+-[0-9a-f]+|s-[0-9a-f]{32}");
        tags.add(view.currentEtag());
        views++;
      }
    }
    assertThat(tags).hasSize(views);
  }

  private static Siblings siblings(Version... versions) {
    Siblings siblings = Siblings.EMPTY;
    for (Version version : versions) {
      siblings = siblings.write(Context.EMPTY, version);
    }
    return siblings;
  }

  private static Version live(long writer, long timestamp) {
    return expiring(writer, timestamp, 0);
  }

  private static Version deleted(long writer, long timestamp) {
    return Version.tombstone(dotOf(writer), timestamp, false);
  }

  private static Version expiring(long writer, long timestamp, long atMillis) {
    return new Version(
        dotOf(writer), timestamp, false, false, atMillis, "text/plain", "", new byte[1]);
  }

  private static Dot dotOf(long writer) {
    return new Dot(Dot.FIRST_RANDOM + writer, 1);
  }
}
