package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JournalShrinkingTest {
  private static final Duration PAUSE = Duration.ofMinutes(40);

  private final JournalShrinking shrinking = new JournalShrinking();

  @BeforeEach
  void startSmall() {
    shrinking.shrunk();
  }

  @Test
  void journalShrinksInTheFirstQuietPeriodAfterAStart() {
    assertThat(new JournalShrinking().isDue(Duration.ZERO, true, 100, false)).isTrue();
  }

  @Test
  void journalKeepsItsSpaceBetweenBurstsButNotForever() {
    assertThat(shrinking.isDue(PAUSE, true, 100, false)).isFalse();
    assertThat(shrinking.isDue(PAUSE, false, 200, false)).isFalse();
    assertThat(shrinking.isDue(PAUSE, true, 190, false)).isFalse();
    assertThat(shrinking.isDue(PAUSE, true, 190, false)).isTrue();
  }

  @Test
  void deletionShrinksTheJournalOnceWhenTheNodeIsQuiet() {
    assertThat(shrinking.isDue(Duration.ZERO, false, 100, false)).isFalse();
    assertThat(shrinking.isDue(Duration.ZERO, false, 75, false)).isFalse();
    assertThat(shrinking.isDue(Duration.ZERO, true, 75, false)).isTrue();
    shrinking.shrunk();
    assertThat(shrinking.isDue(Duration.ZERO, true, 75, false)).isFalse();
  }

  @Test
  void fullDiskShrinksTheJournalWithoutDeletions() {
    assertThat(shrinking.isDue(Duration.ZERO, true, 100, true)).isTrue();
  }
}
