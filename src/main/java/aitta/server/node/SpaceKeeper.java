package aitta.server.node;

import aitta.core.codec.FeatureLevel;
import aitta.server.persistence.Checkpointer;
import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.journal.JournalStatistics;
import aitta.server.persistence.state.SpaceReclaimer;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.support.concurrent.Daemons;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives disk space back without waiting for further writes. It runs the {@link SpaceReclaimer}, and
 * shrinks the event journal when {@link JournalShrinking} says so. It has its own thread, because a
 * compaction blocks for seconds. That thread also removes corrupt files, which must not overlap
 * with a compaction.
 */
final class SpaceKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceKeeper.class);
  private static final Duration INTERVAL = Duration.ofSeconds(3);

  /** A node is quiet if its journal has grown by less than this in {@link #QUIET_RUNS} runs. */
  private static final long QUIET_BYTES = 256 << 10;

  private static final int QUIET_RUNS = 7;

  private final StateStore store;
  private final SpaceReclaimer reclaimer;
  private final JournalShrinking shrinking = new JournalShrinking();
  private final JournalMonitor journal;
  private final Checkpointer checkpointer;
  private final long shrunkJournalBytes;
  private final Supplier<Map<TableId, Long>> liveBytes;
  private final Deque<Long> written = new ArrayDeque<>(); // The journal's counter in the last runs.
  private final ScheduledExecutorService thread = Daemons.scheduler("aitta-space");

  /**
   * Starts the thread.
   *
   * @param segmentBytes the size of a journal segment
   * @param liveBytes supplies the size of the live values of each table
   */
  SpaceKeeper(
      StateStore store,
      JournalMonitor journal,
      Checkpointer checkpointer,
      long segmentBytes,
      Supplier<Map<TableId, Long>> liveBytes,
      Supplier<FeatureLevel> level) {
    this.reclaimer = new SpaceReclaimer(store, System::nanoTime);
    this.store = store;
    this.journal = journal;
    this.checkpointer = checkpointer;
    // A shrunk journal has the reserved file and a short segment.
    this.shrunkJournalBytes = segmentBytes + segmentBytes / 2;
    this.liveBytes = liveBytes;
    long millis = INTERVAL.toMillis();
    thread.scheduleWithFixedDelay(this::attempt, millis, millis, TimeUnit.MILLISECONDS);
    thread.scheduleWithFixedDelay(() -> isolateDamage(level.get()), 0, 1, TimeUnit.SECONDS);
  }

  private void isolateDamage(FeatureLevel level) {
    try {
      store.isolateDamage();
      if (level.number() > FeatureLevel.SECOND.number()) {
        store.copyHeads();
      }
    } catch (RuntimeException e) {
      if (!thread.isShutdown()) {
        LOG.error(
            "Cannot remove corrupt data or copy the heads of the tables; will retry: {}",
            e.toString());
      }
    }
  }

  private void attempt() {
    try {
      journal.statistics().ifPresent(this::run);
    } catch (RuntimeException e) {
      if (!thread.isShutdown()) {
        LOG.error("Cannot free the disk space of deleted data; will retry: {}", e.toString());
      }
    }
  }

  private void run(JournalStatistics statistics) {
    written.add(statistics.recordBytes());
    boolean isQuiet =
        written.size() > QUIET_RUNS && statistics.recordBytes() - written.remove() < QUIET_BYTES;
    Map<TableId, Long> live = liveBytes.get();
    long allLive = live.values().stream().mapToLong(Long::longValue).sum();
    if (statistics.bytesOnDisk() <= shrunkJournalBytes) {
      shrinking.shrunk();
    } else if (shrinking.isDue(INTERVAL, isQuiet, allLive, store.diskSpace().full())) {
      checkpointer.shrinkJournal();
      written.clear(); // If the journal cannot shrink, the next attempt waits.
    }
    reclaimer.run(live, isQuiet);
  }

  /** Starts no further work. Closing the store cancels a running compaction. */
  void stop() {
    thread.shutdown();
  }
}
