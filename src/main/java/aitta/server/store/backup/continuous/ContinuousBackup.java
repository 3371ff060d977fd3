package aitta.server.store.backup.continuous;

import aitta.api.BackupReport;
import aitta.api.BackupReport.State;
import aitta.api.BackupSchedule;
import aitta.server.cluster.engine.SavedPlace;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.store.backup.format.BackupDamagedException;
import aitta.server.store.backup.format.ShareFolder;
import aitta.server.store.backup.full.NodeBackup;
import aitta.server.support.concurrent.Daemons;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in the cluster's continuous backup: saves what has changed on this node, again and
 * again, and folds what is old. Whatever fails, the node goes on serving, and the next save has it.
 *
 * <p>The folder may be on a network disk that hangs for good, so saving and folding have a thread
 * each, for which nobody waits.
 */
public final class ContinuousBackup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);

  /** Longest time until a new schedule is seen. */
  private static final long LOOK_MILLIS = 2_000;

  private static final long FOLD_SECONDS = 60;

  /** For so long tombstones wait for a node that can't save them. */
  private static final Duration PATIENCE = Duration.ofDays(1);

  /**
   * What this node has done for the backup.
   *
   * @param savedUntil null before the first save
   * @param number of the last save that has a file
   * @param bytes size of the last save
   * @param failure why the last save failed; null if it did not
   */
  private record Progress(
      String name,
      Instant begun,
      Instant savedUntil,
      long number,
      long bytes,
      Map<Integer, SavedPlace> places,
      String failure) {
    /** Time from which on something may not be saved. */
    Instant unsavedFrom() {
      return savedUntil == null ? begun : savedUntil;
    }
  }

  /** Data of this node that the backup saves. */
  public interface Source extends NodeBackup.Source {
    SortedMap<TableId, TableMark> marks();

    RowStore rows();

    /** Nodes of the ring. */
    List<String> members();
  }

  private final Path root;
  private final NodeBackup.Identity identity;
  private final Supplier<BackupSchedule> schedules;
  private final Source source;
  private final Clock clock;
  private final ScheduledExecutorService saving = thread("aitta-backup-saving");
  private final ScheduledExecutorService folding = thread("aitta-backup-folding");
  private final Instant started;
  private volatile Progress progress; // null while there is no backup

  /** Damage that compaction has found and the saving thread has not handled yet. */
  private final AtomicReference<BackupDamagedException> damage = new AtomicReference<>();

  /** Describes the last loss of files for the operator; null if there was none. */
  private volatile String loss;

  private String foldedName; // of the backup that was folded last
  private long folded; // number of the last save then; for the folding thread
  private IncrementSaver saver; // null until the folder was read; for the saving thread, as below
  private Instant due = Instant.EPOCH;

  /**
   * @param root folder of all backups
   * @param schedules the present schedule; null for none
   */
  public ContinuousBackup(
      Path root,
      NodeBackup.Identity identity,
      Supplier<BackupSchedule> schedules,
      Source source,
      Clock clock) {
    this.root = root;
    this.identity = identity;
    this.schedules = schedules;
    this.source = source;
    this.clock = clock;
    this.started = clock.instant();
  }

  private static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(Daemons.named(name));
  }

  /** Begins to look for work, until {@link #close}. */
  public void start() {
    lookAgain();
    folding.scheduleWithFixedDelay(this::fold, FOLD_SECONDS, FOLD_SECONDS, TimeUnit.SECONDS);
  }

  private void lookAgain() {
    long wait = Duration.between(clock.instant(), due).toMillis();
    boolean isSoon = progress != null && wait < LOOK_MILLIS;
    saving.schedule(
        () -> {
          saveIfDue();
          lookAgain();
        },
        isSoon ? Math.max(1, wait) : LOOK_MILLIS,
        TimeUnit.MILLISECONDS);
  }

  /** Saves what has changed, if it is time to. For one thread. */
  public void saveIfDue() {
    BackupSchedule schedule = schedules.get();
    Instant now = clock.instant();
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
    if (now.isBefore(due) && !due.isAfter(now.plus(schedule.every()))) {
      return;
    }
    due = now.plus(schedule.every());
    String failure = null;
    try {
      save(schedule.name());
    } catch (IOException | RuntimeException | LinkageError e) {
      failure = e instanceof BackupDamagedException ? e.getMessage() : e.toString();
      if (!saving.isShutdown()) {
        LOG.error("this node can't save for backup '{}': {}", schedule.name(), failure);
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
  }

  private void save(String name) throws IOException {
    if (source.isDiskFull()) {
      throw new IOException("the disk is full");
    }
    if (saver == null) {
      saver = new IncrementSaver(folder(name), new StoredReplicas(source, identity, name), clock);
    }
    BackupDamagedException found = damage.getAndSet(null);
    try {
      saver.checkChain();
    } catch (BackupDamagedException e) {
      found = e;
    }
    if (found != null) {
      loss =
          ("started a new base at %s because %s; check earlier times with"
                  + " 'aitta restore --verify-only'")
              .formatted(clock.instant().truncatedTo(ChronoUnit.SECONDS), found.getMessage());
      LOG.error("backup '{}' {}", name, loss);
      saver.beginAnew();
    }
    saver.save();
  }

  private IncrementFolder folder(String name) {
    return new IncrementFolder(new ShareFolder(root, name, identity.node()).finished());
  }

  /** Folds what is old. For one thread. */
  void fold() {
    BackupSchedule schedule = schedules.get();
    Progress now = progress;
    if (now != null && !now.name().equals(foldedName)) {
      foldedName = now.name();
      folded = 0;
    }
    boolean isWorthIt = now != null && now.number() >= folded + IncrementFolding.USUAL_WIDTH;
    if (schedule != null && isWorthIt) {
      try {
        IncrementFolder folder = folder(now.name());
        new IncrementFolding(
                folder, identity.ranges(), schedule.keep(), IncrementFolding.USUAL_WIDTH)
            .run(now.number(), clock.instant());
        folded = now.number();
      } catch (BackupDamagedException e) {
        damage.set(e);
        folded = now.number() + 1;
      } catch (IOException | RuntimeException | LinkageError e) {
        LOG.error("this node can't fold backup '{}': {}", now.name(), e.toString());
      }
    }
  }

  /**
   * Whether a replica may delete tombstones. A restore knows of one collection that no file has
   * yet, and not of two. Never blocks.
   *
   * @param collection number that it would have
   */
  public boolean mayCollect(int range, long collection) {
    if (schedules.get() == null) {
      return true;
    }
    Progress now = progress;
    Instant last = now == null ? started : now.unsavedFrom();
    SavedPlace saved = now == null ? null : now.places().get(SavedPlace.part(range, false));
    return saved != null && saved.collections() >= collection - 1
        || clock.instant().isAfter(last.plus(PATIENCE));
  }

  /** Time since everything was saved; null while there is no backup. */
  public Duration age() {
    Progress now = progress;
    return now == null ? null : Duration.between(now.unsavedFrom(), clock.instant());
  }

  /** State of this node's share of a continuous backup; null if it is none. */
  public BackupReport.Node report(String name) throws IOException {
    IncrementFolder folder = folder(name);
    BackupSchedule schedule = schedules.get();
    if (schedule == null || !schedule.name().equals(name)) {
      return IncrementFolder.isOne(folder.path()) ? share(folder, State.DONE, null) : null;
    }
    Progress now = progress;
    if (now == null || !now.name().equals(name)) {
      return share(folder, State.RUNNING, null);
    }
    return share(folder, now.failure() == null ? State.RUNNING : State.FAILED, now);
  }

  /**
   * @param now null if nothing is known of the last save
   */
  private BackupReport.Node share(IncrementFolder folder, State state, Progress now) {
    boolean isSaved = now != null && now.savedUntil() != null;
    return new BackupReport.Node(
        identity.node(),
        state,
        null,
        now == null ? 0 : now.bytes(),
        folder.path().toAbsolutePath().toString(),
        now == null ? null : now.failure() == null ? loss : now.failure(),
        isSaved ? now.savedUntil().toString() : null);
  }

  @Override
  public void close() {
    saving.shutdownNow();
    folding.shutdownNow();
  }
}
