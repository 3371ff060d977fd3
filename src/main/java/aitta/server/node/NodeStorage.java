package aitta.server.node;

import aitta.core.raft.HardState.Loss;
import aitta.core.ring.Owners;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.directory.DataDirectory.KeptLostLogs;
import aitta.server.cluster.membership.directory.ExcusedMarks;
import aitta.server.cluster.membership.directory.RunMark;
import aitta.server.eventual.replica.PeerPositions;
import aitta.server.eventual.replica.PeerPositionsFile;
import aitta.server.persistence.DiskMonitor;
import aitta.server.persistence.DroppedTables;
import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.journal.JournalStatistics;
import aitta.server.persistence.journal.index.JournalExpectation;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStatistics;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.StorageSetup;
import aitta.server.persistence.state.directory.ManifestCopy;
import aitta.server.persistence.state.table.RowStore;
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
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's storage, which is open for the lifetime of one actor system. It holds the tables,
 * configures the event journal, and detects lost data. This class is thread-safe.
 */
final class NodeStorage implements EngineDisk {
  private static final Logger LOG = LoggerFactory.getLogger(NodeStorage.class);
  private static final Duration POLL = Duration.ofMillis(50);

  private final Settings settings;
  private final DataDirectory directory;
  private final DurableState tables;
  private final Optional<JournalExpectation> expectation;
  private final RunMark mark;
  private final ManifestCopy manifest;
  private final DiskMonitor disk;
  private final DroppedTables dropped;
  private final Map<Integer, TableId> logTables = new ConcurrentHashMap<>();
  // Once the replay has succeeded, each event is applied to its table before it is acknowledged.
  private volatile boolean isJournalApplied;
  private volatile @Nullable PeerPositionsFile positionsFile; // null until the engines have started

  /** Opens the tables in the data directory. */
  NodeStorage(Settings settings, DataDirectory directory) {
    this.settings = settings;
    this.directory = directory;
    this.manifest = new ManifestCopy(directory.path().resolve("state"));
    manifest.update(true);
    this.tables = DurableState.open(directory, stateSettings());
    this.mark = begin(settings, directory);
    this.expectation = expectation(tables.marks());
    this.disk = new DiskMonitor(store()::diskSpace, store()::failure, store()::flush);
    this.dropped = new DroppedTables(tables.store());
  }

  /**
   * Returns the sequence numbers that the journal must have reached, so that lost events can be
   * detected.
   *
   * <p>Returns empty, which skips the check, while a data loss is already known but {@link
   * #lostLogs} has not recorded the affected Raft logs yet. The node has served no requests in that
   * state. Afterwards the check applies again, so any further lost events count as a new loss.
   */
  private Optional<JournalExpectation> expectation(Map<String, Long> marks) {
    ExcusedMarks excused = new ExcusedMarks(directory);
    try {
      if (directory.isIncomplete() && directory.lostLogs().isEmpty()) {
        excused.keep(marks);
        return Optional.empty();
      }
      return Optional.of(new JournalExpectation(excused.others(marks), mark.wasJournalApplied()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static RunMark begin(Settings settings, DataDirectory directory) {
    boolean periodic = settings.storage().durability() == Durability.PERIODIC;
    RunMark mark = Uncheck.get(() -> RunMark.begin(directory, periodic));
    if (mark.isSuspect()) {
      LOG.warn(
          "This machine may have stopped before the last acknowledged writes were on disk;"
              + " replicas are trusted once enough other owners have verified them");
    }
    return mark;
  }

  private StateSettings stateSettings() {
    return new StateSettings(
        settings.memory().memtableBytes(),
        settings.memory().blockCacheBytes(),
        settings.memory().resources().compactionThreads(),
        StateSettings.openFilesFor(
            settings.memory().resources().tableDescriptors(), settings.memory().blockCacheBytes()),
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
   * Returns the capacity of the journal's queue, which is {@code aitta.journal.queue-bytes} plus a
   * margin. Several replicas can exceed the configured limit at once, because each checks the limit
   * before it knows the size of its write.
   */
  private long journalQueueBytes() {
    return settings.memory().journalQueueBytes() + 8L * settings.limits().maxSiblingsBytes();
  }

  @Override
  public StateStore store() {
    return tables.store();
  }

  @Override
  public RowStore raftStore() {
    return store();
  }

  DurableState tables() {
    return tables;
  }

  ManifestCopy manifest() {
    return manifest;
  }

  DiskMonitor disk() {
    return disk;
  }

  /** Returns the size of the RocksDB files and the event journal, or 0 if it cannot be read. */
  long usedBytes(JournalMonitor journal) {
    try {
      StateStatistics state = store().statistics();
      long journalBytes = journal.statistics().map(JournalStatistics::bytesOnDisk).orElse(0L);
      return state.tableBytes() + state.blobBytes() + journalBytes;
    } catch (StorageException | JournalException e) {
      return 0; // The status report must not fail.
    }
  }

  /** Returns the size of RocksDB's files and unflushed rows, or 0 if it is unknown. */
  long stateBytes() {
    try {
      StateStatistics state = store().statistics();
      return state.tableBytes() + state.blobBytes() + state.memtableBytes();
    } catch (StorageException e) {
      return 0;
    }
  }

  DroppedTables dropped() {
    return dropped;
  }

  @Override
  public boolean isFull() {
    return disk.getAsBoolean();
  }

  @Override
  public void drop(TableId table) {
    dropped.drop(table);
  }

  @Override
  public String id() {
    return directory.id();
  }

  @Override
  public boolean isFresh() {
    return directory.isTrusted() && !directory.hasMadeRanges();
  }

  @Override
  public boolean isSuspect() {
    return mark.isSuspect();
  }

  @Override
  public boolean isCopied() {
    return directory.isCopied();
  }

  @Override
  public boolean hasOutdatedHints() {
    return directory.isCopied() || directory.isIncomplete();
  }

  @Override
  public Set<Integer> replicaRanges() {
    return tables.ranges(TableId.RANGE);
  }

  @Override
  public List<TableId> tablesLike(TableId first) {
    return tables.tablesLike(first);
  }

  @Override
  public void restore(PeerPositions positions) {
    positionsFile = new PeerPositionsFile(directory, positions);
  }

  /** Saves the positions of other owners' replicas. Call this only after the engines started. */
  void savePeerPositions() {
    Objects.requireNonNull(positionsFile).save();
  }

  @Override
  public List<Integer> raftRanges(LostRaftLogs lost) {
    return Stream.of(tables.ranges(TableId.RAFT_LOG), lost.ranges())
        .flatMap(Collection::stream)
        .distinct()
        .toList();
  }

  /** If a corrupt table was dropped, returns the id of its replacement. */
  @Override
  public TableId logTable(int range) {
    return logTables.computeIfAbsent(
        range,
        one -> {
          List<TableId> all = tables.tablesLike(TableId.log(one));
          return all.get(all.size() - 1);
        });
  }

  /** A loss is detectable only on the first startup after it, so the result is recorded on disk. */
  @Override
  public LostRaftLogs lostLogs(Owners owners) {
    try {
      Optional<KeptLostLogs> recorded = directory.lostLogs();
      LostRaftLogs.Saved saved =
          recorded
              .map(kept -> new LostRaftLogs.Saved(kept.loss(), kept.ranges(), kept.unverified()))
              .orElse(LostRaftLogs.Saved.NONE);
      // With periodic durability, a power failure alone can leave the journal behind the tables.
      boolean isExpected = isSuspect() && settings.storage().durability() == Durability.PERIODIC;
      boolean isDamaged = directory.isIncomplete() && !isExpected;
      if (isSuspect() || !directory.isTrusted() && recorded.isEmpty()) {
        Set<Integer> mayHaveHadLog = new HashSet<>(tables.ranges(TableId.RAFT_LOG));
        mayHaveHadLog.addAll(saved.lost());
        // A counter could repeat a stamp, because the tables of a copy may be newer than its files.
        saved =
            EngineDisk.afterLoss(
                new SecureRandom().nextLong(),
                owners,
                range -> directory.isNew() || isDamaged || mayHaveHadLog.contains(range));
        directory.keepLostLogs(saved.lost(), saved.stamp(), saved.unverified());
      }
      Loss evidence =
          isDamaged ? Loss.DAMAGED : directory.isCopied() ? Loss.COPIED : Loss.SUSPECTED;
      return new LostRaftLogs(saved, evidence, this::keepLostLogs);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void keepLostLogs(LostRaftLogs.Saved saved) {
    // Flush the tables first. Otherwise a crash could bring back an outdated Raft log after the
    // record of its loss has been removed.
    store().flush();
    try {
      directory.keepLostLogs(saved.lost(), saved.stamp(), saved.unverified());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot record which Raft logs were lost", e);
    }
  }

  // Checks that run before the node serves requests.

  /**
   * Waits until the replicas and Raft logs have recovered, and checks that the journal is intact.
   *
   * @param areRecovered returns whether all replicas and Raft logs have replayed their events
   * @return a stage that completes when the node can serve requests, or fails if the journal is
   *     unusable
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
              } else if (journal.isTailLost()) {
                poll[0].cancel();
                recordLostEvents(context, ready);
              } else if (areRecovered.getAsBoolean() && !ready.isDone()) {
                poll[0].cancel();
                recordInitialReplicas();
                dropped.collectOrphanedEvents(journal.idsAtStartup());
                isJournalApplied =
                    store().marks().entrySet().stream()
                        .allMatch(one ->
                            journal.isReplayed(
                                one.getKey().persistenceId(), one.getValue().seqNr()));
                ready.complete(Done.getInstance());
              }
            });
    return ready;
  }

  /**
   * Records that the data directory has lost acknowledged writes, and restarts the actor system.
   * Without this record, the replicas and Raft logs would appear complete. No replica or Raft log
   * has started yet, because a journal that has lost events refuses all replays.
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

  /** Records that the initial replicas have been created, after flushing their tables. */
  private void recordInitialReplicas() {
    try {
      if (!directory.hasMadeRanges()) {
        tables.store().flush();
        directory.markRangesMade();
      }
    } catch (IOException | StorageException e) {
      LOG.error(
          "Cannot record in the data directory that the initial replicas exist: {}",
          e.getMessage());
    }
  }

  @Override
  public void trustDirectory() {
    try {
      mark.clear();
      if (!directory.isTrusted()) {
        directory.markTrusted();
      }
    } catch (IOException e) {
      LOG.error("Cannot record that all replicas have caught up: {}", e.getMessage());
    }
  }

  /**
   * Flushes all acknowledged writes and closes the tables. Call this method after the actor system
   * has terminated.
   */
  void close() {
    store().close();
    manifest.update(false);
  }

  /**
   * Records that the node shut down cleanly with all data on disk. No other method may be called
   * afterwards.
   */
  void markCleanShutdown() {
    try {
      mark.close(isJournalApplied);
    } catch (IOException e) {
      LOG.error("Cannot record the clean shutdown in the data directory: {}", e.getMessage());
    }
  }
}
