package aitta.server.node;

import aitta.core.ring.Owners;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.directory.DataDirectory.KeptLostLogs;
import aitta.server.cluster.membership.directory.ExcusedMarks;
import aitta.server.cluster.membership.directory.RunMark;
import aitta.server.persistence.DiskWatch;
import aitta.server.persistence.DroppedTables;
import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.journal.index.JournalExpectation;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.StorageSetup;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.LostRaftLogs;
import aitta.server.support.concurrent.Supervision;
import aitta.server.support.config.Durability;
import aitta.server.support.config.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Storage of a node that is open while its actor system runs: tables, journal settings, and checks
 * for lost data. Safe for use by many threads.
 */
final class NodeStorage {
  private static final Logger LOG = LoggerFactory.getLogger(NodeStorage.class);
  private static final Duration POLL = Duration.ofMillis(50);

  private final Settings settings;
  private final DataDirectory directory;
  private final DurableState tables;
  private final Optional<JournalExpectation> expectation;
  private final RunMark mark;
  private final DiskWatch disk;
  private final DroppedTables dropped;
  private final Map<Integer, TableId> logTables = new ConcurrentHashMap<>();

  /** Opens the tables. */
  NodeStorage(Settings settings, DataDirectory directory) {
    this.settings = settings;
    this.directory = directory;
    this.tables = DurableState.open(directory, stateSettings());
    this.expectation = expectation(directory, tables.marks());
    this.mark = begin(settings, directory);
    this.disk = new DiskWatch(store()::diskSpace, store()::failure, store()::flush);
    this.dropped = new DroppedTables(tables.store());
  }

  /**
   * What the journal must have. Nothing if the directory is distrusted, and has not served since:
   * {@link #lostLogs} comes before the first log. What it loses after that is another loss, though
   * it may still be distrusted.
   */
  private static Optional<JournalExpectation> expectation(
      DataDirectory directory, Map<String, Long> marks) {
    ExcusedMarks excused = new ExcusedMarks(directory);
    try {
      if (directory.isIncomplete() && directory.lostLogs().isEmpty()) {
        excused.keep(marks);
        return Optional.empty();
      }
      return Optional.of(new JournalExpectation(excused.others(marks)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static RunMark begin(Settings settings, DataDirectory directory) {
    boolean periodic = settings.storage().durability() == Durability.PERIODIC;
    try {
      RunMark mark = RunMark.begin(directory, periodic);
      if (mark.isSuspect()) {
        LOG.warn(
            "This machine may have stopped before the last acknowledged writes were on disk;"
                + " replicas are trusted once enough other owners have verified them");
      }
      return mark;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  StateSettings stateSettings() {
    StateSettings defaults = StateSettings.defaults();
    return new StateSettings(
        settings.storage().memtableBytes(),
        settings.storage().blockCacheBytes(),
        defaults.maxBackgroundJobs(),
        defaults.maxOpenFiles(),
        settings.storage().blobThresholdBytes(),
        settings.storage().diskReserveBytes(),
        settings.ring().ranges() <= 1024);
  }

  List<Setup> setups() {
    Setup storage = new StorageSetup(store());
    return expectation.map(least -> List.of(storage, least)).orElse(List.of(storage));
  }

  Map<String, Object> pekkoSettings() {
    return Map.of(
        "pekko.persistence.journal.plugin",
        JournalMonitor.PLUGIN_ID,
        "aitta.journal.dir",
        directory.path().resolve("journal").toString(),
        "aitta.journal.segment-size",
        settings.journal().segmentBytes() + "b",
        "aitta.journal.spare-segments",
        settings.journal().spareSegments() + 1,
        "aitta.journal.max-queued-size",
        journalQueueBytes() + "b",
        "aitta.journal.durability",
        settings.storage().durability().name().toLowerCase(Locale.ROOT),
        "aitta.journal.periodic-interval",
        settings.storage().syncInterval());
  }

  /**
   * Adds a margin to the budget, which several ranges may exceed at once, as they check it before
   * the size of a write is known.
   */
  private long journalQueueBytes() {
    return settings.journal().queueBytes() + 8L * settings.limits().maxSiblingsBytes();
  }

  StateStore store() {
    return tables.store();
  }

  DurableState tables() {
    return tables;
  }

  DiskWatch disk() {
    return disk;
  }

  DroppedTables dropped() {
    return dropped;
  }

  /** Whether replicas may have lost their last acknowledged writes. */
  boolean isSuspect() {
    return mark.isSuspect();
  }

  /** Whether the data directory is a copy of another one, which may have been used since. */
  boolean isCopied() {
    return directory.isCopied();
  }

  /** Table of a range's log: one after a damaged one, if that was dropped. */
  TableId logTable(int range) {
    return logTables.computeIfAbsent(
        range,
        one -> {
          List<TableId> all = tables.tablesLike(TableId.log(one));
          return all.get(all.size() - 1);
        });
  }

  /**
   * Finds the logs that this directory has lost, or has in an older state. It can tell that only at
   * the first start after it has happened, and notes them.
   */
  LostRaftLogs lostLogs(Owners owners) {
    try {
      Optional<KeptLostLogs> noted = directory.lostLogs();
      Set<Integer> lost = new HashSet<>(tables.droppedLogs());
      if (isSuspect() || !directory.isTrusted() && noted.isEmpty()) {
        lost.addAll(ownedRanges(owners));
      }
      // Drawn, not counted: a copy of the directory may have tables that are newer than this file.
      boolean isNewLoss = !lost.isEmpty();
      long loss = isNewLoss || noted.isEmpty() ? new SecureRandom().nextLong() : noted.get().loss();
      noted.ifPresent(kept -> lost.addAll(kept.ranges()));
      if (isNewLoss) {
        directory.keepLostLogs(lost, loss);
      }
      return new LostRaftLogs(lost, loss, this::keepLostLogs, this::replaceLog);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Set<Integer> ownedRanges(Owners owners) {
    return IntStream.range(0, owners.ranges())
        .filter(
            range ->
                owners.owns(range) || owners.replicaSet(range).before().contains(owners.self()))
        .boxed()
        .collect(Collectors.toSet());
  }

  private void keepLostLogs(Set<Integer> ranges, long loss) {
    store().flush(); // else a crash brings back a replaced table that nothing says to be lost
    try {
      directory.keepLostLogs(ranges, loss);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot record which logs are lost", e);
    }
  }

  private TableId replaceLog(TableId damaged) {
    logTables.put(damaged.range(), damaged.next());
    dropped.drop(damaged);
    return damaged.next();
  }

  // Checks before the node serves requests

  /**
   * Waits until replicas and logs are recovered, and checks the journal.
   *
   * @param areRecovered whether all have recovered from the journal
   * @return completes when the node can serve requests; fails if the journal cannot be used
   */
  CompletionStage<Done> whenReady(
      ActorSystem<?> system, NodeContext context, BooleanSupplier areRecovered) {
    CompletableFuture<Done> ready = new CompletableFuture<>();
    Cancellable[] poll = new Cancellable[1];
    poll[0] =
        Supervision.every(
            system,
            POLL,
            () -> {
              JournalMonitor journal = JournalMonitor.get(system);
              JournalException unusable = journal.failure().orElse(null);
              if (unusable != null) {
                poll[0].cancel();
                ready.completeExceptionally(unusable);
              } else if (journal.isEndLost()) {
                poll[0].cancel();
                recordLostEvents(context, ready);
              } else if (areRecovered.getAsBoolean() && !ready.isDone()) {
                poll[0].cancel();
                noteThatRangesAreMade();
                dropped.takeUp(journal.found());
                ready.complete(Done.getInstance());
              }
            });
    return ready;
  }

  /**
   * Starts again with a distrusted directory: replicas and logs would look complete, but miss
   * acknowledged writes. None of them has begun, as the journal answers nobody.
   */
  private void recordLostEvents(NodeContext context, CompletableFuture<Done> ready) {
    LOG.error(
        "The journal in {} has lost its newest events. All replicas of this node have to catch up"
            + " with those of other owners.",
        directory.path().resolve("journal"));
    try {
      directory.distrust();
      DataPlane.restart(context, "the journal has lost events");
    } catch (IOException e) {
      ready.completeExceptionally(e);
    }
  }

  /** Records that the first replicas were made, once their tables are on disk. */
  private void noteThatRangesAreMade() {
    try {
      if (!directory.hasMadeRanges()) {
        tables.store().flush();
        directory.markRangesMade();
      }
      tables.replaced();
    } catch (IOException | StorageException e) {
      LOG.error("Cannot record that the first replicas were made: {}", e.getMessage());
    }
  }

  /** Records that all replicas have caught up, so that the data directory is trusted again. */
  void trustDirectory() {
    try {
      mark.clear();
      if (!directory.isTrusted()) {
        directory.markTrusted();
      }
    } catch (IOException e) {
      LOG.error("Cannot record that all replicas have caught up: {}", e.getMessage());
    }
  }

  /** Flushes all acknowledged writes. To be called after the end of the actor system. */
  void close() {
    store().close();
  }

  /** Records that everything is on disk. To be called last. */
  void closed() {
    try {
      mark.close();
    } catch (IOException e) {
      LOG.error("Cannot record that everything is on disk: {}", e.getMessage());
    }
  }
}
