package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collection;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Verifies the test harness itself: a random walk must detect every deliberately injected bug. */
@Tag("extended")
class RaftFlawsTest {
  private static final int WALKS = Integer.getInteger("aitta.log.flaw-walks", 20_000);

  /** For each injected bug, a seed that is known to expose it and is tried first. */
  private static final Map<String, Long> KNOWN =
      Map.ofEntries(
          Map.entry("a leader accepts a confirmation of another term", 1576L),
          Map.entry("a leader answers reads from memory", 5326L),
          Map.entry("a proposal that may be decided is sent again", 25L),
          Map.entry("a read shows what is not decided", 230L),
          Map.entry("a sealed owner acknowledges an entry", 1855L),
          Map.entry("an owner acknowledges an entry after a gap", 3253L),
          Map.entry("an owner with a lost disk counts as a new one", 265L),
          Map.entry("an owner with a lost disk hears terms alone", 1L),
          Map.entry("the leader's own disk is enough", 31L),
          Map.entry("the owners before are not asked", 105L),
          Map.entry("two epochs begin without a leader between them", 184L));

  static Collection<String> names() {
    return Flaws.all().keySet();
  }

  @ParameterizedTest
  @MethodSource("names")
  void randomWalkDetectsTheInjectedBug(String name) {
    Flaw flaw = Flaws.all().get(name);
    String found = RaftRandomWalk.of(KNOWN.getOrDefault(name, 0L), 300, flaw);
    for (long seed = 0; found.isEmpty() && seed < WALKS; seed++) {
      found = RaftRandomWalk.of(seed, 300, flaw);
    }
    assertThat(found).as(name).isNotEmpty();
  }
}
