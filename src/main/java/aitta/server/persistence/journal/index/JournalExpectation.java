package aitta.server.persistence.journal.index;

import java.util.Map;
import org.apache.pekko.actor.setup.Setup;

/**
 * Lowest sequence numbers that the journal must contain, taken from the state on disk. A journal
 * with less has lost its newest segments, which it cannot notice by itself.
 *
 * @param atLeast last sequence number known elsewhere, by persistence id
 */
public final class JournalExpectation extends Setup {
  private final Map<String, Long> atLeast;

  public JournalExpectation(Map<String, Long> atLeast) {
    this.atLeast = Map.copyOf(atLeast);
  }

  public boolean isMetBy(JournalIndex index) {
    return atLeast.entrySet().stream()
        .allMatch(id -> index.find(id.getKey()).map(IdIndex::highest).orElse(0L) >= id.getValue());
  }
}
