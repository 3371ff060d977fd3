package aitta.server.persistence.journal.index;

import java.util.Map;
import org.apache.pekko.actor.setup.Setup;

/**
 * The sequence numbers that the event journal must have reached, because the RocksDB tables have
 * already applied those events. If the journal's numbers are lower, it has lost its newest
 * segments. The journal cannot detect that loss by itself.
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
