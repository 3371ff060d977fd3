package aitta.server.store.backup.full;

import aitta.api.BackupReport;
import aitta.api.BackupReport.State;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.BoundedMap;
import aitta.server.persistence.state.table.TableId;
import aitta.server.store.backup.format.ClusterSecrets;
import aitta.server.store.backup.format.Manifest;
import aitta.server.store.backup.format.ShareFolder;
import aitta.server.support.io.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this node's share of a backup: prepare, first checkpoint, second checkpoint. One backup
 * runs at a time. All calls may come from any thread.
 *
 * <p>The folder may be on a network disk that hangs for good. So nobody works there while holding
 * this object's monitor, and a backup that hangs can be given up; only its thread is lost.
 */
public final class NodeBackup {
  private static final Logger LOG = LoggerFactory.getLogger(NodeBackup.class);

  /** Time after which a backup ends that neither a copy nor the coordinating node moves on. */
  private static final long STANDSTILL_MILLIS = 10 * 60_000L;

  private static final int MAX_FAILURES = 100;

  /** Data of this node that a backup saves. */
  public interface Source {
    /**
     * Writes a checkpoint with everything applied so far.
     *
     * @param meanwhile called before each piece that is copied; ends the copy by throwing
     */
    void checkpoint(Path target, Runnable meanwhile);

    Set<TableId> tables();

    /** Whether hints are stored for other nodes. */
    boolean holdsHints();

    ClusterSecrets secrets();

    /** Feature level of the cluster, which a restore needs. */
    FeatureLevel level();

    boolean isDiskFull();
  }

  /** Identity of this node and its cluster. */
  public record Identity(String cluster, String ring, String node, int ranges, int replicas) {
    /** Describes a share of this node; see {@link Manifest}. */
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
    volatile long deadlineMillis;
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
  // Guarded by this, as are the failures: backups with a thread at work in their folder, which may
  // hang there long after the backup was given up.
  private final Set<String> busy = new HashSet<>();
  private final Map<String, BackupReport.Node> failures = BoundedMap.ofLastAdded(MAX_FAILURES);
  private volatile Running running;

  public NodeBackup(Path root, Identity identity, Source source, Clock clock) {
    this.root = root;
    this.identity = identity;
    this.source = source;
    this.clock = clock;
  }

  /** Whether a backup is running. Tombstones must not be collected meanwhile. Never blocks. */
  public boolean isRunning() {
    Running now = running;
    return now != null && clock.millis() <= now.deadlineMillis;
  }

  /**
   * Prepares a backup with this name.
   *
   * @return reason if another backup prevents it; null on success
   * @throws IOException if this node cannot write it
   */
  public String prepare(String name) throws IOException {
    endStandstill();
    Running mine = new Running(name, folder(name), clock.instant().toString());
    synchronized (this) {
      if (running != null) {
        return "backup '" + running.name + "' is running at node " + identity.node();
      }
      if (!busy.add(name)) {
        return "an earlier attempt at backup '"
            + name
            + "' has not ended yet at node "
            + identity.node()
            + "; take another name";
      }
      mine.deadlineMillis = clock.millis() + STANDSTILL_MILLIS;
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

  /** Makes the first checkpoint. */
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
   * Makes the second checkpoint, which completes the share.
   *
   * @param members nodes of the ring
   * @param missing members without a share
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
   * Keeps the backup running, as the coordinating node still waits for others. Never blocks.
   *
   * @throws IOException if this node no longer takes part in the backup
   */
  public synchronized void keepWaiting(String name) throws IOException {
    extend(running(name));
  }

  /** Gives up the backup. A copy that is being made ends at its next piece. */
  public void abort(String name, String why) {
    Running now = running;
    if (now != null && now.name.equals(name)) {
      giveUp(now, why);
    }
  }

  /** State of this node's share of a backup; null if there is none. */
  public BackupReport.Node report(String name) throws IOException {
    endStandstill();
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
    known = known(name); // it may have begun meanwhile
    return known != null
        ? known
        : node(
            State.FAILED, null, 0, folder.unfinished(), "the node was stopped during the backup");
  }

  /** What this node knows of a backup without a look at its folder. */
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

  /** Gives the backup more time, unless it has ended: then tombstones may be gone. */
  private synchronized void extend(Running mine) throws IOException {
    if (running != mine || !isRunning()) {
      throw notRunning(mine.name);
    }
    mine.deadlineMillis = clock.millis() + STANDSTILL_MILLIS;
  }

  /** Begins work in the folder, to be ended by {@link #leave} or {@link #finished}. */
  private Running enter(String name) throws IOException {
    endStandstill();
    synchronized (this) {
      Running mine = running(name);
      extend(mine);
      if (!busy.add(name)) {
        throw new IOException("backup '" + name + "' is at another step");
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

  /** Works in the folder. The backup ends if this fails. */
  private void work(Running mine, Work work) throws IOException {
    try {
      work.run();
    } catch (IOException | RuntimeException e) {
      String why = e instanceof FileSystemException ? e.toString() : e.getMessage();
      endStandstill();
      giveUp(mine, why);
      discard(mine);
      throw new IOException(why, e);
    }
  }

  private void endStandstill() {
    Running now = running;
    if (now != null && !isRunning()) {
      giveUp(
          now,
          "it stood still for 10 minutes: the coordinating node did not continue it, or the folder"
              + " does not answer");
    }
  }

  /** Ends a backup. Who is at work in its folder deletes it, else this call does. */
  private void giveUp(Running mine, String why) {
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
      LOG.error("{} is no longer needed, but cannot be deleted: {}", mine.folder.unfinished(), e);
    } finally {
      synchronized (this) {
        busy.remove(mine.name);
      }
    }
  }
}
