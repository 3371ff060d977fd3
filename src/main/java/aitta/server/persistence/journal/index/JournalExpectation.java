package aitta.server.persistence.journal.index;

import java.util.Map;
import org.apache.pekko.actor.setup.Setup;

/**
 * The sequence numbers that the event journal must have reached, because the RocksDB tables have
 * already applied those events. If the journal's numbers are lower, it has lost its newest
 * segments. The journal cannot detect that loss by itself.
 *
 * @param atLeast the last sequence number applied to each table, by persistence id
 * @param isApplied whether the tables hold every acknowledged event, as after a clean shutdown
 */
public final class JournalExpectation extends Setup {
  private final Map<String, Long> atLeast;
  private final boolean isApplied;

  public JournalExpectation(Map<String, Long> atLeast, boolean isApplied) {
    this.isApplied = isApplied;
    this.atLeast = Map.copyOf(atLeast);
  }

  /**
   * Returns whether acknowledged events may be lost. If the tables hold all of them, damage to the
   * journal loses nothing, and this method raises the journal's numbers to those of the tables.
   */
  public boolean reconcile(Recovery.Recovered journal) {
    boolean isLost = journal.isTailLost();
    for (Map.Entry<String, Long> table : atLeast.entrySet()) {
      if (journal.index().find(table.getKey()).map(IdIndex::highest).orElse(0L)
          < table.getValue()) {
        isLost = true;
        if (isApplied) {
          IdIndex id = journal.index().of(table.getKey());
          id.advanceTo(new IdIndex.Marks(table.getValue(), 0), journal.segments()::release);
          id.unstage();
        }
      }
    }
    return isLost && !isApplied;
  }
}
