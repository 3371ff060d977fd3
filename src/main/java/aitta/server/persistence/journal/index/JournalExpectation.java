package aitta.server.persistence.journal.index;

import java.util.Map;
import org.apache.pekko.actor.setup.Setup;

/**
 * The sequence numbers that the journal must have reached, according to the tables on disk. A
 * journal that falls short has lost its newest segments, which it cannot detect by itself.
 *
 * @param atLeast the last sequence number applied to each table, by persistence id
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
