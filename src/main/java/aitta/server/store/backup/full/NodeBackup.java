package aitta.server.store.backup.full;

import aitta.api.BackupReport;
import aitta.api.BackupReport.State;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.BoundedMap;
import aitta.core.model.ExplainedFailure;
import aitta.server.persistence.state.table.TableId;
import aitta.server.store.backup.format.ClusterSecrets;
import aitta.server.store.backup.format.Manifest;
import aitta.server.store.backup.format.ShareFolder;
import aitta.server.support.io.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes this node's files of a full backup (its <em>share</em>) in three steps: prepare, first
 * checkpoint and second checkpoint. Only one backup runs at a time. This class is thread-safe.
 *
 * <p>The backup folder may be on a network disk that hangs forever. No thread therefore accesses
 * the folder while it holds this object's monitor. A backup that hangs can be aborted; only the
 * thread that runs it stays blocked.
 */
public final class NodeBackup {
  private static final Logger LOG = LoggerFactory.getLogger(NodeBackup.class);

  /**
   * A backup is aborted if, for this long, it has copied no data and received no message from the
   * coordinating node.
   */
  private static final long STALL_TIMEOUT_MILLIS = 10 * 60_000L;

  private static final int MAX_FAILURES = 100;

  /** The node's data, as a full backup reads it. */
  public interface Source {
    /**
     * Writes a checkpoint that contains every event applied so far.
     *
     * @param meanwhile called before each chunk is copied; it aborts the copy by throwing
     */
    void checkpoint(Path target, Runnable meanwhile);

    Set<TableId> tables();

    /** Returns whether this node stores hints for other nodes. */
    boolean holdsHints();

    ClusterSecrets secrets();

    /**
     * Returns the cluster's feature level. A version of Aitta must support this level to restore
     * the backup.
     */
    FeatureLevel level();

    boolean isDiskFull();
  }

  /** Identifies this node and its cluster in the manifests of backups. */
  public record Identity(String cluster, String ring, String node, int ranges, int replicas) {
    /** Builds the {@link Manifest} that describes this node's files in a backup. */
    public Manifest manifest(
        String backup,
        String started,
        List<String> members,
        List<String> missing,
        List<Manifest.SavedFile> files,
        FeatureLevel level) {
      return new Manifest(
          Manifest.FORMAT,
          backup,
          cluster,
          ring,
          node,
          ranges,
          replicas,
          started,
          members,
          missing,
          files,
          level);
    }
  }

  private interface Work {
    void run() throws IOException;
  }

  private static final class Running {
    final String name;
    final ShareFolder folder;
    final String started;
    volatile long progressMillis;
    Set<TableId> tables = Set.of();
    boolean hints;

    Running(String name, ShareFolder folder, String started) {
      this.name = name;
      this.folder = folder;
      this.started = started;
    }
  }

  private final Path root;
  private final Identity identity;
  private final Source source;
  private final Clock clock;
  // The names of the backups whose folder a thread is currently using. That thread may hang long
  // after its backup was aborted. This object's monitor guards the fields busy and failures.
  private final Set<String> busy = new HashSet<>();
  private final Map<String, BackupReport.Node> failures = BoundedMap.ofLastAdded(MAX_FAILURES);
  private volatile Running running;

  public NodeBackup(Path root, Identity identity, Source source, Clock clock) {
    this.root = root;
    this.identity = identity;
    this.source = source;
    this.clock = clock;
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
   * Reserves this node for the named backup and creates the backup's folder.
   *
   * @return null on success, or the reason why another backup prevents this one
   * @throws IOException if this node cannot write the backup
   */
  public String prepare(String name) throws IOException {
    abortIfStalled();
    Running mine = new Running(name, folder(name), clock.instant().toString());
    synchronized (this) {
      if (running != null) {
        return "backup '" + running.name + "' is running at node " + identity.node();
      }
      if (!busy.add(name)) {
        return "an earlier attempt at backup '"
            + name
            + "' is still in progress on node "
            + identity.node()
            + "; choose another name";
      }
      mine.progressMillis = clock.millis();
      running = mine;
    }
    if (mine.folder.isFinished()) {
      finished(mine);
      return "backup '" + name + "' already exists at node " + identity.node();
    }
    work(
        mine,
        () -> {
          if (source.isDiskFull()) {
            throw new IOException(mine.folder.unfinished() + ": the disk is full");
          }
          mine.folder.begin();
          leave(mine);
        });
    return null;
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
          mine.tables = Set.copyOf(source.tables());
          mine.hints = source.holdsHints();
          checkpoint(mine, ShareFolder.FIRST);
          leave(mine);
        });
  }

  /**
   * Takes the second checkpoint, which completes the backup on this node.
   *
   * @param members the members of the ring
   * @param missing the members whose data is missing from the backup
   */
  public void secondCheckpoint(String name, List<String> members, List<String> missing)
      throws IOException {
    Running mine = enter(name);
    ShareFolder folder = mine.folder;
    work(
        mine,
        () -> {
          checkpoint(mine, ShareFolder.STATE);
          if (!mine.hints && source.tables().containsAll(mine.tables)) {
            Folders.delete(folder.unfinished().resolve(ShareFolder.FIRST));
          }
          folder.write(ClusterSecrets.FILE, source.secrets().encode());
          Manifest manifest =
              identity.manifest(
                  name, mine.started, members, missing, folder.files(), source.level());
          extend(mine);
          folder.finish(manifest);
          finished(mine);
        });
    LOG.info("backup '{}': this node's share is in {}", name, folder.finished());
  }

  private void checkpoint(Running mine, String part) {
    source.checkpoint(
        mine.folder.unfinished().resolve(part),
        () -> {
          try {
            extend(mine);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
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

  /** Aborts the backup. A copy in progress stops before its next chunk. */
  public void abort(String name, String why) {
    Running now = running;
    if (now != null && now.name.equals(name)) {
      markFailed(now, why);
    }
  }

  /** Returns this node's progress in a backup, or null if this node does not know the backup. */
  public BackupReport.Node report(String name) throws IOException {
    abortIfStalled();
    BackupReport.Node known = known(name);
    if (known != null) {
      return known;
    }
    ShareFolder folder = folder(name);
    if (folder.isFinished()) {
      Manifest manifest = Manifest.read(folder.finished());
      return node(State.DONE, manifest.started(), manifest.bytes(), folder.finished(), null);
    }
    if (!folder.isAbandoned()) {
      return null;
    }
    known = known(name); // The backup may have started since the first check.
    return known != null
        ? known
        : node(
            State.FAILED, null, 0, folder.unfinished(), "the node was stopped during the backup");
  }

  /**
   * Returns the members of the ring at the time of a full backup, or null if this node has no
   * finished share of that backup.
   */
  List<String> members(String name) throws IOException {
    ShareFolder folder = folder(name);
    return Files.isRegularFile(folder.finished().resolve(Manifest.FILE))
        ? Manifest.read(folder.finished()).members()
        : null;
  }

  /**
   * Returns the start times of the running backup and of the recent failed ones, by name. These
   * backups may have no folder. Never blocks.
   */
  public synchronized Map<String, Instant> attempts() {
    Map<String, Instant> attempts = new HashMap<>();
    failures.forEach((name, failure) -> attempts.put(name, Instant.parse(failure.started())));
    if (running != null) {
      attempts.put(running.name, Instant.parse(running.started));
    }
    return attempts;
  }

  /**
   * Returns the state of a running or failed backup from memory, without accessing its folder.
   * Returns null for any other backup.
   */
  private synchronized BackupReport.Node known(String name) {
    return running != null && running.name.equals(name)
        ? node(State.RUNNING, running.started, 0, running.folder.unfinished(), null)
        : failures.get(name);
  }

  private BackupReport.Node node(
      State state, String started, long bytes, Path path, String detail) {
    return new BackupReport.Node(
        identity.node(), state, started, bytes, path.toAbsolutePath().toString(), detail);
  }

  private ShareFolder folder(String name) {
    return new ShareFolder(root, name, identity.node());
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

  /** Marks the backup's folder as in use until {@link #leave} or {@link #finished} is called. */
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

  private synchronized void finished(Running mine) {
    running = running == mine ? null : running;
    failures.remove(mine.name);
    busy.remove(mine.name);
  }

  /**
   * Runs a task that accesses the backup's folder. If the task fails, the backup is aborted and the
   * folder is deleted.
   */
  private void work(Running mine, Work work) throws IOException {
    try {
      work.run();
    } catch (IOException | RuntimeException e) {
      String why = ExplainedFailure.explain(e);
      abortIfStalled();
      markFailed(mine, why);
      discard(mine);
      throw new IOException(why, e);
    }
  }

  private void abortIfStalled() {
    Running now = running;
    if (now != null && !isRunning()) {
      markFailed(
          now,
          "no progress for 10 minutes: the coordinating node has failed or the backup folder is"
              + " not responding; check both and start the backup again");
    }
  }

  /**
   * Marks a backup as failed and deletes its folder. If another thread is still using the folder,
   * that thread deletes it instead.
   */
  private void markFailed(Running mine, String why) {
    synchronized (this) {
      if (running != mine) {
        return;
      }
      running = null;
      LOG.error("backup '{}' failed at this node: {}", mine.name, why);
      failures.put(mine.name, node(State.FAILED, mine.started, 0, mine.folder.unfinished(), why));
      if (!busy.add(mine.name)) {
        return;
      }
    }
    discard(mine);
  }

  private void discard(Running mine) {
    try {
      mine.folder.discard();
    } catch (IOException | UncheckedIOException e) {
      LOG.error(
          "cannot delete the unfinished backup {}; delete it manually: {}",
          mine.folder.unfinished(),
          ExplainedFailure.explain(e));
    } finally {
      synchronized (this) {
        busy.remove(mine.name);
      }
    }
  }
}
