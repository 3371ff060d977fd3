package aitta.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.ClientView;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import org.junit.jupiter.api.Test;

/** A conditional and a plain write of a {@code latest} bucket that do not know of each other. */
class LatestConditionTest {
  private static final Key KEY = Key.of("bucket", "key");

  private final Siblings first = plain(Siblings.EMPTY, Writes.put(KEY, "old"), 100);

  private static Siblings plain(Siblings before, Request.Write write, long now) {
    return ((AssignedVersion)
            VersionAssignment.onFallback(
                1L << 40,
                before,
                Writes.latest(write),
                ClientContext.NOTHING,
                0,
                now,
                Writes.NO_LIMITS))
        .siblings();
  }

  private Siblings conditional(Request.Write write, long now) {
    Dot dot = new Dot(Dot.CONDITIONAL, 1);
    return VersionAssignment.conditional(first, Writes.latest(write), dot, 0, now).siblings();
  }

  @Test
  void aTouchDoesNotUndoADeleteThatIsOnItsWay() {
    Siblings touched = conditional(Writes.touch(KEY, 9_000), 201);
    assertThat(Writes.values(touched)).containsExactly("old");
    assertThat(touched.versions().get(0).lastModifiedMillis()).isEqualTo(201);
    Siblings both = plain(first, Writes.delete(KEY), 200).join(touched);
    assertThat(ClientView.of(both, true, 300)).isEqualTo(ClientView.Nothing.INSTANCE);
  }

  @Test
  void aValueThatHasLostToADeleteIsCollectedWithIt() {
    Siblings both =
        plain(first, Writes.delete(KEY), 201).join(conditional(Writes.put(KEY, "new"), 200));
    assertThat(both.hasLive(300)).isFalse();
    assertThat(KeyIndex.deadFrom(both)).isEqualTo(201);
  }

  @Test
  void aDeleteIsLaterThanATouchThatItHasSeenWhateverItsClockSays() {
    Siblings touched = conditional(Writes.touch(KEY, 9_000), 250);
    Siblings deleted = plain(touched, Writes.delete(KEY), 200);
    assertThat(deleted.versions()).singleElement().returns(250L, Version::lastModifiedMillis);
  }
}
