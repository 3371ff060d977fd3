package aitta.server.node;

import aitta.core.ring.Owners;
import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.replica.RaftRouter;
import aitta.server.strong.table.RaftTables;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Replay of the journal at a node's start. Until it is done, tables may be older than what was
 * acknowledged: listings and backups, which read them past their actors, wait for it. Safe for use
 * by many threads.
 */
public final class StartupReplay {
  private final JournalMonitor journal;
  private final Owners owners;
  private final EventualWiring local;
  private final RaftRouter logs;
  private final RaftTables logTables;
  private volatile boolean hasEnded;

  StartupReplay(
      ActorSystem<?> system,
      Owners owners,
      EventualWiring local,
      RaftRouter logs,
      RaftTables logTables) {
    this.journal = JournalMonitor.get(system);
    this.owners = owners;
    this.local = local;
    this.logs = logs;
    this.logTables = logTables;
  }

  /**
   * Whether the tables have all that the journal had at the start. Begins the logs that it needs:
   * after a crash a young one has no table, and is in the journal alone.
   */
  boolean isDone() {
    if (!journal.isOpen() || !local.router().areRead()) {
      return false;
    }
    int[] replaying =
        IntStream.range(0, owners.ranges())
            .filter(range -> journal.found().containsKey(logTables.of(range).persistenceId()))
            .filter(range -> !logs.states().hasReplayed(range))
            .toArray();
    IntStream.of(replaying).forEach(logs::begin);
    return replaying.length == 0 && local.hintStatistics().hasReplayed();
  }

  /**
   * Fails while a table lacks events because their replay has failed. The node serves its other
   * ranges then, but a backup would miss acknowledged writes.
   */
  public void check() {
    List<Integer> failed = logs.states().failedReplays();
    if (!failed.isEmpty() || !local.hintStatistics().hasAllEvents()) {
      throw new IllegalStateException(
          "the journal is not replayed for " + (failed.isEmpty() ? "hints" : "ranges " + failed));
    }
  }

  /** Lets listings read the tables, once it {@link #isDone}. */
  void end() {
    hasEnded = true;
  }

  /** Table from which a range is listed; null if other owners are to be asked. */
  TableId listedTable(int range) {
    return hasEnded ? local.router().statistics().tableOf(range, owners.self()) : null;
  }
}
