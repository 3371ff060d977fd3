package aitta.server.backup.full;

import aitta.api.Alert;
import aitta.api.BackupReport;
import aitta.api.BackupReport.State;
import aitta.core.model.BoundedMap;
import aitta.core.model.ExplainedFailure;
import aitta.server.backup.continuous.BaseFile;
import aitta.server.backup.continuous.StoredShare;
import aitta.server.backup.format.BackupHistory;
import aitta.server.backup.format.Manifest;
import aitta.server.backup.format.NodeData;
import aitta.server.backup.format.NodeIdentity;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.persistence.state.directory.TemporaryCheckpoints;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.commons.io.function.IORunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes this node's <em>share</em> of a one-time backup in three steps: prepare, first checkpoint
 * and second checkpoint. The last step also writes the data of the checkpoints to the storage, as
 * one {@link BaseFile}. Only one backup runs at a time. This class is thread-safe.
 *
 * <p>The storage may hang forever. No thread therefore accesses it while holding this object's
 * monitor. A backup that hangs can be aborted; only the thread that runs it stays blocked.
 */
public final class NodeBackup {
  private static final Logger LOG = LoggerFactory.getLogger(NodeBackup.class);

  /**
   * A backup is aborted if, for this long, it has written no data and received no message from the
   * coordinating node.
   */
  private static final long STALL_TIMEOUT_MILLIS = 10 * 60_000L;

  private static final int MAX_FAILURES = 100;
  private static final String STOPPED = "the node was stopped during the backup";

  /** The node's data, as a one-time backup reads it. */
  public interface Source extends NodeData {
    /**
     * Creates a {@linkplain TemporaryCheckpoints temporary checkpoint} that contains every event
     * applied so far, and returns its directory.
     */
    Path checkpoint();

    /** Reports why a step has failed, which may be corruption in the files of a checkpoint. */
    default void failed(Throwable failure) {}
  }

  /**
   * What this node knows about its share of a backup.
   *
   * @param members the members of the ring at the time of the backup; empty unless the share is a
   *     finished one-time backup
   * @param missing the members that are known to have written no share
   */
  public record Status(BackupReport.Node report, List<String> members, List<String> missing) {
    /** Creates the status of a share that is not a finished one-time backup. */
    public Status(BackupReport.Node report) {
      this(report, List.of(), List.of());
    }
  }

  private static final class Running {
    final String name;
    final BackupStorage folder;
    final Instant started;
    volatile long progressMillis;
    // Only the thread that has marked the backup as busy uses the checkpoints.
    final List<BaseFile.Checkpoint> checkpoints = new ArrayList<>(); // Newest first.

    Running(String name, BackupStorage folder, Instant started) {
      this.name = name;
      this.folder = folder;
      this.started = started;
    }
  }

  private final BackupStorage root;
  private final BackupStorage retryingRoot; // For writing a share. Reports must fail quickly.
  private final NodeIdentity identity;
  private final Source source;
  private final Clock clock;
  private final Duration prepareTimeout;
  // The names of the backups on which a thread is currently working. That thread may hang long
  // after its backup was aborted. This object's monitor guards busy, failures and finished.
  private final Set<String> busy = new HashSet<>();
  private final Map<String, BackupReport.Node> failures = BoundedMap.ofLastAdded(MAX_FAILURES);
  private final Map<String, Status> finished = BoundedMap.ofLastAdded(1);
  private volatile @Nullable Running running;

  public NodeBackup(
      BackupStorage root,
      NodeIdentity identity,
      Source source,
      Clock clock,
      Duration prepareTimeout) {
    this.root = root;
    this.retryingRoot = root.withLongRetries();
    this.identity = identity;
    this.source = source;
    this.clock = clock;
    this.prepareTimeout = prepareTimeout;
  }

  /**
   * Returns whether a backup is running. Tombstones must not be garbage-collected during a backup.
   * Never blocks.
   */
  public boolean isRunning() {
    Running now = running;
    // A clock that was set back must not keep an abandoned backup running.
    return now != null && Math.abs(now.progressMillis - clock.millis()) <= STALL_TIMEOUT_MILLIS;
  }

  /**
   * Returns the time since the start of the last backup in which all members took part and this
   * node wrote its share, or null if there is none. Never blocks.
   */
  public @Nullable Duration age() {
    long millis = source.history().latest().completeMillis();
    return millis == 0 ? null : Duration.ofMillis(clock.millis() - millis);
  }

  /** Returns an alert if the latest backup has ended without being complete. Never blocks. */
  public synchronized Optional<Alert> alert() {
    BackupHistory.Latest latest = source.history().latest();
    if (latest.incomplete() == null || isRunning()) {
      return Optional.empty();
    }
    String text =
        "The latest one-time backup is incomplete. See 'aitta backup', and take another one.";
    String severity = latest.continuous() == null ? "critical" : "warning";
    return Optional.of(new Alert("backup-incomplete", severity, "", text));
  }

  /**
   * Reserves this node for the named backup, and then checks that the storage does not have that
   * backup yet. The next steps need not wait for a slow check, because the last step repeats it.
   *
   * @return null on success, or the reason why another backup prevents this one
   * @throws IOException if this node cannot write the backup
   */
  public @Nullable String prepare(String name) throws IOException {
    abortIfStalled();
    Running mine =
        new Running(name, retryingRoot.folder(name).folder(identity.node()), clock.instant());
    synchronized (this) {
      if (running != null) {
        return "backup '" + running.name + "' is running at node " + identity.node();
      }
      if (busy.contains(name)) {
        return "an earlier attempt at backup '"
            + name
            + "' is still in progress on node "
            + identity.node()
            + "; choose another name";
      }
      mine.progressMillis = clock.millis();
      running = mine;
    }
    try {
      source.checkDisk();
      if (isFree(StoredShare.list(mine.folder).kind())) {
        return null;
      }
    } catch (IOException | RuntimeException e) {
      String why = ExplainedFailure.explain(e);
      source.history().oneTimeStarted(name);
      markFailed(mine, why);
      throw new IOException(why, e);
    }
    // After a slow check, the coordinating node has gone on without the result. Its reports must
    // not show the existing backup as the outcome of this attempt.
    if (clock.millis() - mine.started.toEpochMilli() >= prepareTimeout.toMillis() / 2) {
      markFailed(mine, alreadyExists(name));
    } else {
      stop(mine, () -> failures.remove(name));
    }
    return alreadyExists(name);
  }

  private static boolean isFree(StoredShare.Kind kind) {
    return kind instanceof StoredShare.Absent || kind instanceof StoredShare.Unfinished;
  }

  private String alreadyExists(String name) {
    return "backup '" + name + "' already exists at node " + identity.node();
  }

  /**
   * Takes the first of the backup's two checkpoints. It preserves any data that moves to another
   * node before the second checkpoint is taken.
   */
  public void firstCheckpoint(String name) throws IOException {
    Running mine = enter(name);
    work(
        mine,
        () -> {
          source.history().oneTimeStarted(name);
          mine.checkpoints.add(checkpoint());
          leave(mine);
        });
  }

  /**
   * Takes the second checkpoint and writes the file, which completes the backup on this node.
   *
   * @param members the members of the ring
   * @param missing the members whose data is missing from the backup
   */
  public void secondCheckpoint(String name, List<String> members, List<String> missing)
      throws IOException {
    Running mine = enter(name);
    work(
        mine,
        () -> {
          mine.checkpoints.add(0, checkpoint());
          Manifest manifest =
              identity.manifest(
                  name,
                  mine.started.toString(),
                  members,
                  missing,
                  BaseFile.name(mine.started),
                  source.level());
          long bytes = write(mine, manifest);
          deleteCheckpoints(mine);
          if (missing.isEmpty()) {
            source.history().oneTimeCompleted(mine.started);
          }
          finish(mine, done(mine.folder, manifest, bytes));
        });
    LOG.info("backup '{}': this node's share is in {}", name, mine.folder);
  }

  private long write(Running mine, Manifest manifest) throws IOException {
    StoredShare before = StoredShare.list(mine.folder);
    if (!isFree(before.kind())) {
      throw new IOException(alreadyExists(mine.name));
    }
    before.discardUnfinished();
    IORunnable progress =
        () -> {
          extend(mine);
          source.checkDisk();
        };
    return BaseFile.write(mine.checkpoints, manifest, source.secrets(), mine.folder, progress);
  }

  private BaseFile.Checkpoint checkpoint() {
    List<Integer> epochs =
        IntStream.range(0, identity.ranges()).mapToObj(source::raftEpoch).toList();
    return new BaseFile.Checkpoint(source.checkpoint(), epochs::get);
  }

  private static void deleteCheckpoints(Running mine) {
    while (!mine.checkpoints.isEmpty()) {
      TemporaryCheckpoints.delete(mine.checkpoints.remove(0).path());
    }
  }

  /**
   * Extends the backup's deadline, because the coordinating node is still waiting for other nodes.
   * Never blocks.
   *
   * @throws IOException if this node no longer takes part in the backup
   */
  public synchronized void keepWaiting(String name) throws IOException {
    extend(running(name));
  }

  /** Aborts the backup. A file that is being written is discarded after a few more keys. */
  public void abort(String name, String why) {
    Running now = running;
    if (now != null && now.name.equals(name)) {
      markFailed(now, why);
    }
  }

  /** Aborts the running backup, if there is one, because the node is stopping. */
  public void close() {
    Running now = running;
    if (now != null) {
      markFailed(now, STOPPED);
    }
  }

  /** Returns this node's progress in a backup, or null if this node does not know the backup. */
  public @Nullable Status status(String name) throws IOException {
    abortIfStalled();
    BackupReport.Node known = known(name);
    return known != null ? new Status(known) : status(name, StoredShare.list(folder(name)));
  }

  /** Like {@link #status(String)}, but for a folder that has already been listed. */
  public @Nullable Status status(String name, StoredShare share) throws IOException {
    StoredShare.Kind kind = share.kind();
    BackupReport.Node known = known(name); // The backup may have started since the listing.
    if (known != null) {
      return new Status(known);
    }
    return switch (kind) {
      case StoredShare.OneTime once -> done(share.storage(), once.manifest(), once.bytes());
      case StoredShare.TooOld old ->
          new Status(node(State.FAILED, null, 0, share.storage(), old.advice()));
      case StoredShare.Continuous _ -> new Status(node(State.DONE, null, 0, share.storage(), null));
      case StoredShare.Unfinished _ ->
          new Status(node(State.FAILED, null, 0, share.storage(), STOPPED));
      case StoredShare.Absent _ -> null;
    };
  }

  /**
   * Returns the status of a backup for when the storage is too slow to say. This node remembers the
   * backup that it finished last. Never blocks.
   */
  public synchronized Status rememberedStatus(String name) {
    BackupStorage folder = folder(name);
    return finished.getOrDefault(
        name, new Status(node(State.FAILED, null, 0, folder, notResponding(root))));
  }

  /** Returns the reason for a failure that is caused by a slow or hanging storage. */
  public static String notResponding(BackupStorage root) {
    return root + " is not responding; check its disk, mount or object store";
  }

  private Status done(BackupStorage folder, Manifest manifest, long bytes) {
    return new Status(
        node(State.DONE, manifest.started(), bytes, folder, null),
        manifest.members(),
        manifest.missing());
  }

  /**
   * Returns the start times of the running backup and of the recent failed ones, by name. These
   * backups may have no folder. Never blocks.
   */
  public synchronized Map<String, Instant> attempts() {
    Map<String, Instant> attempts = new HashMap<>();
    failures.forEach((name, failure) -> attempts.put(name, Instant.parse(failure.started())));
    if (running != null) {
      attempts.put(running.name, running.started);
    }
    return attempts;
  }

  /**
   * Returns the state of a running or failed backup from memory, without accessing its folder.
   * Returns null for any other backup.
   */
  private synchronized BackupReport.@Nullable Node known(String name) {
    return running != null && running.name.equals(name)
        ? node(State.RUNNING, running.started.toString(), 0, running.folder, null)
        : failures.get(name);
  }

  private BackupReport.Node node(
      State state,
      @Nullable String started,
      long bytes,
      BackupStorage folder,
      @Nullable String detail) {
    return new BackupReport.Node(identity.node(), state, started, bytes, folder.toString(), detail);
  }

  private BackupStorage folder(String name) {
    return root.folder(name).folder(identity.node());
  }

  private IOException notRunning(String name) {
    return new IOException("backup '" + name + "' is not running at node " + identity.node());
  }

  private synchronized Running running(String name) throws IOException {
    if (running == null || !running.name.equals(name)) {
      throw notRunning(name);
    }
    return running;
  }

  /**
   * Extends the backup's deadline. Fails if the backup has already stopped or timed out, because
   * tombstones may have been garbage-collected since then.
   */
  private synchronized void extend(Running mine) throws IOException {
    if (running != mine || !isRunning()) {
      throw notRunning(mine.name);
    }
    mine.progressMillis = clock.millis();
  }

  /** Marks the backup as busy until {@link #leave} or {@link #finish} is called. */
  private Running enter(String name) throws IOException {
    abortIfStalled();
    synchronized (this) {
      Running mine = running(name);
      extend(mine);
      if (!busy.add(name)) {
        throw new IOException("backup '" + name + "' is still busy with an earlier step");
      }
      return mine;
    }
  }

  private synchronized void leave(Running mine) throws IOException {
    extend(mine);
    busy.remove(mine.name);
  }

  private synchronized void finish(Running mine, Status status) {
    finished.put(mine.name, status);
    running = running == mine ? null : running;
    failures.remove(mine.name);
    busy.remove(mine.name);
  }

  /** Runs a step. If the step fails, the backup is aborted and its checkpoints are deleted. */
  private void work(Running mine, IORunnable work) throws IOException {
    try {
      work.run();
    } catch (IOException | RuntimeException | LinkageError e) {
      String why = ExplainedFailure.explain(e);
      abortIfStalled();
      markFailed(mine, why);
      discard(mine);
      source.failed(e);
      throw new IOException(why, e);
    }
  }

  /** Aborts a backup that has timed out, so that its checkpoints no longer use disk space. */
  public void abortIfStalled() {
    Running now = running;
    if (now != null && !isRunning()) {
      markFailed(
          now,
          "no progress for 10 minutes: the coordinating node has failed or the backup storage is"
              + " not responding; check both and start the backup again");
    }
  }

  private void markFailed(Running mine, String why) {
    stop(
        mine,
        () -> {
          LOG.error("backup '{}' failed at this node: {}", mine.name, why);
          failures.put(mine.name, node(State.FAILED, mine.started.toString(), 0, mine.folder, why));
        });
  }

  /**
   * Stops a backup if it is still running, and deletes its checkpoints. If another thread is still
   * working on the backup, that thread deletes them instead.
   *
   * @param recordOutcome runs while this object's monitor is held
   */
  private void stop(Running mine, Runnable recordOutcome) {
    synchronized (this) {
      if (running != mine) {
        return;
      }
      running = null;
      recordOutcome.run();
      if (!busy.add(mine.name)) {
        return;
      }
    }
    discard(mine);
  }

  private void discard(Running mine) {
    deleteCheckpoints(mine);
    synchronized (this) {
      busy.remove(mine.name);
    }
  }
}
