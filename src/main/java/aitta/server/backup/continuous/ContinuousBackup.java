package aitta.server.backup.continuous;

import aitta.api.Alert;
import aitta.api.BackupReport;
import aitta.api.BackupReport.State;
import aitta.api.BackupSchedule;
import aitta.core.model.ExplainedFailure;
import aitta.server.backup.format.BackupDamagedException;
import aitta.server.backup.format.BackupHistory;
import aitta.server.backup.format.NodeData;
import aitta.server.backup.format.NodeIdentity;
import aitta.server.backup.format.SavedRounds;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableDroppedException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.support.concurrent.Daemons;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's side of the continuous backup: it periodically writes an incremental backup of
 * the keys that changed, and compacts old files. If an incremental backup fails, the node keeps
 * serving requests, and the next one includes the missed changes.
 *
 * <p>The storage may be a network disk that hangs forever, or a slow object store. Backup and
 * compaction therefore each have a dedicated thread, which no other thread waits for.
 */
public final class ContinuousBackup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);

  /** Interval at which the backup schedule is polled for changes. */
  private static final long POLL_MILLIS = 2_000;

  private static final long COMPACTION_INTERVAL_SECONDS = 60;

  /** A backup is abandoned if it makes no progress between two checks at this interval. */
  private static final long STALL_CHECK_MINUTES = 10;

  /** The check of earlier files may take one tenth of each interval. */
  private static final int INTERVAL_PER_CHECK_TIME = 10;

  /**
   * The longest time for which tombstone garbage collection waits for a node whose backups fail.
   */
  private static final Duration MAX_COLLECTION_DELAY = Duration.ofDays(1);

  /**
   * This node's progress in the continuous backup.
   *
   * @param savedUntil the time of the last incremental backup, or null before the first
   * @param number the sequence number of the last incremental backup that wrote a file
   * @param bytes the size of the last incremental backup
   */
  private record Progress(
      String name,
      Instant begun,
      @Nullable Instant savedUntil,
      long number,
      long bytes,
      Map<Integer, SavedPosition> places,
      @Nullable String failure) {
    /** Returns the time after which writes may be missing from the backup. */
    Instant unsavedFrom() {
      return savedUntil == null ? begun : savedUntil;
    }
  }

  /** The node's data, as a continuous backup reads it. */
  public interface Source extends NodeData {
    Set<TableId> tables();

    SortedMap<TableId, TableMark> marks();

    RowStore rows();

    /** Returns the names of the ring's members. */
    List<String> members();
  }

  private final BackupStorage root;
  private final NodeIdentity identity;
  private final Supplier<@Nullable BackupSchedule> schedules;
  private final Source source;
  private final Clock clock;
  private final ScheduledExecutorService backupThread = Daemons.scheduler("aitta-backup-saving");
  private final ScheduledExecutorService compactionThread =
      Daemons.scheduler("aitta-backup-compaction");
  private final ScheduledExecutorService watchdogThread =
      Daemons.scheduler("aitta-backup-watchdog");
  private final Instant started;
  private volatile @Nullable Progress progress; // Null while no continuous backup is scheduled.

  /** Damage that compaction has found and the backup thread has not handled yet. */
  private final AtomicReference<BackupDamagedException> damage = new AtomicReference<>();

  /**
   * Describes the most recent loss of backup files for the operator, or is null if no file was
   * lost.
   */
  private volatile @Nullable String loss;

  private volatile boolean isCompactionFailing;

  // Whether tombstone garbage collection has asked for a backup ahead of the schedule.
  private volatile boolean isAwaited;

  private @Nullable String compactedName; // The name of the backup that was compacted last.
  // The backup's sequence number at the last compaction. Only the compaction thread uses it.
  private long compacted;
  // Null until the folder has been read. Only the backup thread changes saver and due.
  private volatile @Nullable IncrementSaver saver;
  private Instant due = Instant.EPOCH;

  /**
   * Creates the service, which stays idle until {@link #start} is called.
   *
   * @param root the folder that holds all backups
   */
  public ContinuousBackup(
      BackupStorage root,
      NodeIdentity identity,
      Supplier<@Nullable BackupSchedule> schedules,
      Source source,
      Clock clock) {
    this.root = root;
    this.identity = identity;
    this.schedules = schedules;
    this.source = source;
    this.clock = clock;
    this.started = clock.instant();
  }

  /** Starts the periodic backups and compactions, which run until {@link #close} is called. */
  public void start() {
    scheduleNextPoll();
    compactionThread.scheduleWithFixedDelay(
        this::compact, COMPACTION_INTERVAL_SECONDS, COMPACTION_INTERVAL_SECONDS, TimeUnit.SECONDS);
    watchdogThread.scheduleWithFixedDelay(
        this::abandonIfStalled, STALL_CHECK_MINUTES, STALL_CHECK_MINUTES, TimeUnit.MINUTES);
  }

  private void abandonIfStalled() {
    IncrementSaver current = saver;
    if (current != null) {
      current.abandonIfStalled();
    }
  }

  private void scheduleNextPoll() {
    long wait = Duration.between(clock.instant(), due).toMillis();
    boolean isSoon = progress != null && wait < POLL_MILLIS;
    backupThread.schedule(
        () -> {
          saveIfDue();
          scheduleNextPoll();
        },
        isSoon ? Math.max(1, wait) : POLL_MILLIS,
        TimeUnit.MILLISECONDS);
  }

  /** Writes an incremental backup if one is due. Only one thread may call this method. */
  public void saveIfDue() {
    BackupSchedule schedule = schedules.get();
    Instant now = clock.instant();
    String name = schedule == null ? null : schedule.name();
    if (!Objects.equals(name, source.history().latest().continuous())) {
      source.history().continuousSaved(name, now);
    }
    if (schedule == null) {
      progress = null;
      return;
    }
    if (progress == null || !progress.name().equals(schedule.name())) {
      progress = new Progress(schedule.name(), now, null, 0, 0, Map.of(), null);
      saver = null;
      loss = null;
      due = now;
    }
    boolean isEarly = isAwaited && progress.failure() == null;
    if (!isEarly && now.isBefore(due) && !due.isAfter(now.plus(schedule.every()))) {
      return;
    }
    due = now.plus(schedule.every());
    String failure = null;
    try {
      save(schedule);
    } catch (IOException | RuntimeException | LinkageError e) {
      if (e instanceof TableDroppedException && saver != null && saver.savedUntil() != null) {
        // A range has moved away meanwhile. Unlike a base, an increment is cheap to repeat.
        due = now;
        return;
      }
      failure = ExplainedFailure.explain(e);
      if (!backupThread.isShutdown()) {
        LOG.error(
            "incremental backup failed for '{}' and will be retried at the next interval: {}",
            schedule.name(),
            failure);
      }
    }
    Progress before = progress;
    progress =
        saver == null
            ? new Progress(before.name(), before.begun(), null, 0, 0, Map.of(), failure)
            : new Progress(
                before.name(),
                before.begun(),
                saver.savedUntil(),
                saver.number(),
                saver.bytes(),
                saver.places(),
                failure);
    isAwaited = false;
  }

  private void save(BackupSchedule schedule) throws IOException {
    String name = schedule.name();
    source.checkDisk();
    if (saver == null) {
      saver = new IncrementSaver(folder(name), new StoredReplicas(source, identity, name), clock);
    }
    try {
      saver.checkChain(schedule.every().dividedBy(INTERVAL_PER_CHECK_TIME));
    } catch (BackupDamagedException e) {
      damage.set(e);
    }
    BackupDamagedException found = damage.getAndSet(null);
    if (found != null) {
      loss =
          ("started a new base at %s because %s; check earlier times with"
                  + " 'aitta restore --verify-only'")
              .formatted(clock.instant().truncatedTo(ChronoUnit.SECONDS), found.getMessage());
      LOG.error("backup '{}' {}", name, loss);
      saver.startNewBase();
    }
    saver.save();
    source.history().continuousSaved(name, Objects.requireNonNull(saver.savedUntil()));
  }

  private IncrementFolder folder(String name) {
    return new IncrementFolder(root.folder(name).folder(identity.node()), source::checkDisk);
  }

  /**
   * Compacts old backup files once enough new files have accumulated. Only one thread may call this
   * method.
   */
  void compact() {
    BackupSchedule schedule = schedules.get();
    Progress now = progress;
    if (now != null && !now.name().equals(compactedName)) {
      compactedName = now.name();
      compacted = 0;
      isCompactionFailing = false;
    }
    if (schedule != null
        && now != null
        && now.number() >= compacted + IncrementCompaction.DEFAULT_WIDTH) {
      try {
        IncrementFolder folder = folder(now.name());
        new IncrementCompaction(
                folder, identity.ranges(), schedule.keep(), IncrementCompaction.DEFAULT_WIDTH)
            .run(now.number());
        new FormerMembers(root.folder(now.name()), identity.node(), schedule.keep())
            .expire(source.members());
        compacted = now.number();
        isCompactionFailing = false;
      } catch (BackupDamagedException e) {
        damage.set(e);
        compacted = now.number() + 1;
      } catch (IOException | RuntimeException | LinkageError e) {
        isCompactionFailing = true;
        LOG.error(
            "compaction of backup '{}' failed and will be retried: {}",
            now.name(),
            ExplainedFailure.explain(e));
      }
    }
  }

  /**
   * Returns whether a replica may start another round of tombstone garbage collection. It may run
   * ahead of its backup by as many rounds as a restore can compensate for; see {@link SavedRounds}.
   * When it reaches that limit, the next backup starts early. It also may collect if backups have
   * been failing for a day. Never blocks.
   *
   * @param collection the sequence number that the new round would have
   */
  public boolean mayCollect(int range, long collection) {
    SavedPosition saved = savedPosition(range);
    if (saved != null && collection - saved.collections() >= SavedRounds.MAX) {
      isAwaited = true;
    }
    return !needsRounds() || saved != null && collection - saved.collections() <= SavedRounds.MAX;
  }

  /**
   * Returns the round of tombstone garbage collection after which a replica must keep all rounds
   * for this backup, or {@link Long#MAX_VALUE}. {@link #mayCollect} bounds their number. Never
   * blocks.
   */
  public long backedUpRound(int range) {
    if (!needsRounds()) {
      return Long.MAX_VALUE;
    }
    SavedPosition saved = savedPosition(range);
    return saved == null ? 0 : saved.collections();
  }

  private boolean needsRounds() {
    Progress now = progress;
    Instant last = now == null ? started : now.unsavedFrom();
    return schedules.get() != null && !clock.instant().isAfter(last.plus(MAX_COLLECTION_DELAY));
  }

  /** Returns how far the eventual data of a range is backed up, or null if that is unknown. */
  private @Nullable SavedPosition savedPosition(int range) {
    Progress now = progress;
    return now == null ? null : now.places().get(SavedPosition.part(range, false));
  }

  /**
   * Returns the time since the last successful incremental backup, or null if no continuous backup
   * is scheduled.
   */
  public @Nullable Duration age() {
    BackupHistory.Latest latest = source.history().latest();
    return latest.continuous() == null
        ? null
        : Duration.ofMillis(clock.millis() - latest.savedMillis());
  }

  /** Returns the most serious problem of this node's continuous backup. Never blocks. */
  public Optional<Alert> alert() {
    BackupSchedule schedule = schedules.get();
    Progress now = progress;
    Duration age = age();
    if (schedule == null || now == null || age == null) {
      return Optional.empty();
    }
    String node = identity.node();
    String text =
        "The continuous backup %s on " + node + ". See 'aitta backup' and the node's log.";
    if (now.failure() != null) {
      return Optional.of(Alert.critical("backup-failing", node, text.formatted("is failing")));
    } else if (age.compareTo(schedule.every().multipliedBy(3).plusMinutes(1)) > 0) {
      // The first backup writes all data, which may take hours.
      String severity = now.savedUntil() == null ? "warning" : "critical";
      return Optional.of(new Alert("backup-overdue", severity, node, text.formatted("is overdue")));
    }
    return Optional.ofNullable(
            loss != null
                ? "has lost earlier files"
                : isCompactionFailing ? "cannot merge old files" : null)
        .map(problem -> Alert.warning("backup-files", node, text.formatted(problem)));
  }

  /**
   * Returns this node's progress in the named backup, or null unless that is the scheduled
   * continuous backup. Never blocks.
   */
  public BackupReport.@Nullable Node report(String name) {
    BackupSchedule schedule = schedules.get();
    if (schedule == null || !schedule.name().equals(name)) {
      return null;
    }
    IncrementFolder folder = folder(name);
    Progress now = progress;
    if (now == null || !now.name().equals(name)) {
      return share(folder, State.RUNNING, null);
    }
    return share(folder, now.failure() == null ? State.RUNNING : State.FAILED, now);
  }

  /** Builds this node's entry in the backup report. */
  private BackupReport.Node share(IncrementFolder folder, State state, @Nullable Progress now) {

    return new BackupReport.Node(
        identity.node(),
        state,
        null,
        now == null ? 0 : now.bytes(),
        folder.storage().toString(),
        now == null ? null : now.failure() == null ? loss : now.failure(),
        now != null && now.savedUntil() != null ? now.savedUntil().toString() : null,
        null);
  }

  @Override
  public void close() {
    backupThread.shutdownNow();
    compactionThread.shutdownNow();
    watchdogThread.shutdownNow();
  }
}
