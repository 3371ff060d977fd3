package aitta.core.quorum;

import static aitta.core.quorum.SiblingsSamples.node;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NewerVersionsTest {
  private final NewerVersions newer = new NewerVersions();

  private boolean isAt(String owner, long newest, boolean caughtUp) {
    return newer.reportsNewerThan(new WriteRound.Stored(node(owner), caughtUp, false, newest), 10);
  }

  @Test
  void anEqualTimestampIsNotNewer() {
    assertThat(isAt("a", 10, true)).isFalse();
    assertThat(isAt("b", 11, true)).isTrue();
  }

  @Test
  void replicaCanReportANewerTimestampOnceWhileStaleAndOnceWhenCaughtUp() {
    assertThat(isAt("a", 11, false)).isTrue();
    assertThat(isAt("a", 12, false)).isFalse();
    assertThat(isAt("a", 13, true)).isTrue();
    assertThat(isAt("a", 14, true)).isFalse();
    assertThat(isAt("b", 15, true)).isTrue();
  }
}
