package aitta.server.cluster.membership.directory;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.server.persistence.journal.segment.DirectoryLock;
import aitta.server.support.io.Folders;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Folder with everything that a node must remember, locked until {@link #close} or the end of the
 * process. Journal and tables have folders of their own in it. Safe for use by many threads. Every
 * write is on disk when its method returns.
 */
public final class DataDirectory implements Closeable {
  /**
   * Claims with the directory that wrote them.
   *
   * @param directory id of that directory
   */
  private record KeptClaims(String directory, DirectoryClaims claims) {}

  /**
   * Ranges whose logs may be lost.
   *
   * @param directory id of the directory that has lost them
   * @param loss number of the newest loss, which the tables of logs note
   */
  public record KeptLostLogs(String directory, Set<Integer> ranges, long loss) {}

  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
  private static final String IDENTITY = "identity";

  private final Path path;
  private final DirectoryLock lock;
  private final OrphanedDataMover orphaned;
  private final AtomicFile identityFile;
  private final AtomicFile ringFile;
  private final AtomicFile claimsFile;
  private final AtomicFile secretsFile;
  private final AtomicFile peersFile;
  private final AtomicFile settingsFile;
  private final AtomicFile voteFile;
  private final AtomicFile startFile;
  private final AtomicFile damagedTablesFile;
  private final AtomicFile peerPositionsFile;
  private final AtomicFile levelFile;
  private final AtomicFile lostLogsFile;

  private volatile DirectoryIdentity identity;
  private volatile long start;

  private DataDirectory(Path path, DirectoryLock lock) {
    this.path = path;
    this.lock = lock;
    this.orphaned = new OrphanedDataMover(path);
    this.identityFile = new AtomicFile(path, IDENTITY);
    this.ringFile = new AtomicFile(path, "ring");
    this.claimsFile = new AtomicFile(path, "claims");
    this.secretsFile = new AtomicFile(path, "secrets");
    this.peersFile = new AtomicFile(path, "peers");
    this.settingsFile = new AtomicFile(path, "settings");
    this.voteFile = new AtomicFile(path, "vote");
    this.startFile = new AtomicFile(path, "start");
    this.damagedTablesFile = new AtomicFile(path, "damaged-tables");
    this.peerPositionsFile = new AtomicFile(path, "heard");
    this.levelFile = new AtomicFile(path, "level");
    this.lostLogsFile = new AtomicFile(path, "lost-logs");
  }

  /**
   * Locks the folder for this process. Creates it if it does not exist.
   *
   * @throws DataDirectoryException if another process uses it, it belongs to another node or
   *     cluster, is in the format of another version of Aitta, or a file in it is damaged
   */
  public static DataDirectory open(Path folder, NodeId node, String cluster) throws IOException {
    Path path = folder.toAbsolutePath().normalize();
    // Refuses another format before the permissions or the lock file are changed.
    new AtomicFile(path, IDENTITY).read();
    Folders.create(path);
    if (!Folders.close(path)) {
      LOG.warn(
          "Other users of this machine may read {}, which is not this user's alone: chmod it to"
              + " 700, or set AITTA_DATA_DIR to a folder inside it",
          path);
    }
    DirectoryLock lock = DirectoryLock.take(path.resolve("lock"), new DirectoryCheck(path)::inUse);
    try {
      DataDirectory directory = new DataDirectory(path, lock);
      if (!directory.level().isKnown()) { // before any file that may be of that level
        throw new DataDirectoryException(
            "the data directory " + path + " needs " + directory.level().needed());
      }
      directory.identify(node, cluster);
      directory.start = directory.startFile.read(Long.class).orElse(0L);
      return directory;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private void identify(NodeId node, String cluster) throws IOException {
    boolean interrupted = orphaned.resume();
    Optional<DirectoryIdentity> written = identityFile.read(DirectoryIdentity.class);
    DirectoryCheck check = new DirectoryCheck(path);
    if (written.isEmpty()) {
      if (!interrupted) {
        check.isUnused(identityFile, List.of(ringFile, secretsFile, voteFile, startFile));
      }
      beginAnew(node, cluster);
      return;
    }
    orphaned.end();
    DirectoryFingerprint fingerprint = new DirectoryFingerprint(path);
    identity = written.get();
    check.belongsTo(node, cluster, identity);
    if (identity.rangesMade()) {
      check.isComplete(List.of(ringFile, claimsFile, secretsFile, startFile));
    }
    if (!fingerprint.isTrue()) {
      // The new id comes first: two directories with one id must not both be trusted.
      keepIdentity(
          identity.with(
              newId(),
              isIncomplete()
                  ? DirectoryIdentity.Trust.INCOMPLETE
                  : DirectoryIdentity.Trust.COPIED));
      fingerprint.make();
    }
  }

  private void beginAnew(NodeId node, String cluster) throws IOException {
    new DirectoryFingerprint(path).make();
    keepIdentity(new DirectoryIdentity(node, cluster, newId(), DirectoryIdentity.Trust.OWN, false));
    orphaned.end();
  }

  /**
   * Resets the directory to that of a new node, and moves its data into a folder inside it. Nothing
   * else may use the directory meanwhile.
   *
   * @return the folder with the orphaned data
   */
  public synchronized Path orphan(Instant now) throws IOException {
    DirectoryIdentity old = identity;
    Path folder = orphaned.begin(now);
    beginAnew(old.node(), old.cluster());
    return folder;
  }

  private static String newId() {
    return UUID.randomUUID().toString().replace("-", "").substring(0, 16);
  }

  private void keepIdentity(DirectoryIdentity next) throws IOException {
    identityFile.writeValue(next);
    identity = next;
  }

  public Path path() {
    return path;
  }

  public NodeId node() {
    return identity.node();
  }

  /** Random id of this directory. A wiped or copied directory gets a new one. */
  public String id() {
    return identity.id();
  }

  /** Whether this directory is a copy of another one, which may have been used since. */
  public boolean isCopied() {
    return identity.trust() == DirectoryIdentity.Trust.COPIED;
  }

  /** Whether acknowledged writes were lost from this directory. */
  public boolean isIncomplete() {
    return identity.trust() == DirectoryIdentity.Trust.INCOMPLETE;
  }

  /** Whether the directory holds everything that its node ever acknowledged. */
  public boolean isTrusted() {
    return identity.trust() == DirectoryIdentity.Trust.OWN;
  }

  /** Whether the node's place in the ring is older than this directory. */
  public boolean isNew() {
    return identity.trust() == DirectoryIdentity.Trust.NEW;
  }

  /** Records that the directory was empty when its node took its place in the ring. */
  public synchronized void markNew() throws IOException {
    keepIdentity(identity.with(identity.id(), DirectoryIdentity.Trust.NEW));
  }

  /**
   * Records that all replicas have caught up: the directory {@link #isTrusted} again. The first
   * replicas count as made, too: a replica that is missing from now on was lost.
   */
  public synchronized void markTrusted() throws IOException {
    keepIdentity(identity.with(identity.id(), DirectoryIdentity.Trust.OWN).withRangesMade());
  }

  /**
   * Whether the first replicas of all ranges were made in this directory. One that is missing after
   * that was lost.
   */
  public boolean hasMadeRanges() {
    return identity.rangesMade();
  }

  /** Records that the first replicas of all ranges were made. */
  public synchronized void markRangesMade() throws IOException {
    keepIdentity(identity.withRangesMade());
  }

  /**
   * Records that acknowledged writes may have been lost from this directory. It gets a new id, so
   * that nothing said under its old id is trusted.
   */
  public synchronized void distrust() throws IOException {
    keepIdentity(identity.with(newId(), DirectoryIdentity.Trust.INCOMPLETE));
  }

  /** Names of damaged tables to drop before the next use; an empty list means all tables. */
  public Optional<List<String>> damagedTables() throws IOException {
    return damagedTablesFile.read(String[].class).map(List::of);
  }

  public void keepDamagedTables(List<String> tables) throws IOException {
    damagedTablesFile.writeValue(tables.toArray(String[]::new));
  }

  public void forgetDamagedTables() throws IOException {
    damagedTablesFile.delete();
  }

  /** Number of actor systems started on this directory, the current one included. */
  public long start() {
    return start;
  }

  /** Counts one more start, and returns its number. */
  public synchronized long nextStart() throws IOException {
    startFile.writeValue(start + 1);
    return ++start;
  }

  public Optional<Ring> ring() throws IOException {
    return ringFile.read(Ring.class);
  }

  public void keepRing(Ring ring) throws IOException {
    ringFile.writeValue(ring);
  }

  /** Data directories that hold the places in the ring, as far as this node knows. */
  public DirectoryClaims claims() throws IOException {
    return claimsFile.read(KeptClaims.class).map(KeptClaims::claims).orElse(DirectoryClaims.NONE);
  }

  /** Whether this directory has made its own claim. */
  public boolean hasClaimed() throws IOException {
    return claimsFile
        .read(KeptClaims.class)
        .filter(kept -> kept.directory().equals(id()))
        .isPresent();
  }

  public void keepClaims(DirectoryClaims claims) throws IOException {
    claimsFile.writeValue(new KeptClaims(id(), claims));
  }

  /** Secrets that sign context tokens, newest first. Written before the ring. */
  public List<byte[]> secrets() throws IOException {
    return secretsFile.read(byte[][].class).map(List::of).orElse(List.of());
  }

  public void keepSecrets(List<byte[]> secrets) throws IOException {
    secretsFile.writeValue(secrets.toArray(byte[][]::new));
  }

  /**
   * Last known addresses of the peers; empty if the file is damaged, as the seeds know them too.
   */
  public List<KnownPeer> peers() throws IOException {
    try {
      return peersFile.read(KnownPeer[].class).map(List::of).orElse(List.of());
    } catch (DataDirectoryException e) {
      peersFile.orphan(e);
      return List.of();
    }
  }

  public void keepPeers(List<KnownPeer> peers) throws IOException {
    peersFile.writeValue(peers.toArray(KnownPeer[]::new));
  }

  /**
   * Vote of this node for the first ring.
   *
   * @throws DataDirectoryException if the file is damaged and there is no ring yet: a forgotten
   *     vote could be given twice
   */
  public Optional<RingVote> vote() throws IOException {
    try {
      return voteFile.read(RingVote.class);
    } catch (DataDirectoryException e) {
      if (ring().isEmpty()) {
        throw e;
      }
      voteFile.orphan(e);
      return Optional.empty();
    }
  }

  public void keepVote(RingVote vote) throws IOException {
    voteFile.writeValue(vote);
  }

  public void forgetVote() throws IOException {
    voteFile.delete();
  }

  /**
   * Properties of buckets and runtime settings, in the format of {@code
   * aitta.server.cluster.settings}; empty if the file is damaged and other members of the ring have
   * them, too.
   */
  public Optional<byte[]> settings() throws IOException {
    try {
      return settingsFile.read();
    } catch (DataDirectoryException e) {
      if (ring().filter(ring -> ring.members().size() > 1).isEmpty()) {
        throw e;
      }
      settingsFile.orphan(e);
      return Optional.empty();
    }
  }

  public void keepSettings(byte[] content) throws IOException {
    settingsFile.write(content);
  }

  /** Exception for {@link #settings} that make no sense. */
  public DataDirectoryException settingsDamaged(RuntimeException cause) {
    return settingsFile.damaged(cause);
  }

  /**
   * Positions of other owners' replicas, in the format of {@code aitta.server.eventual.replica};
   * empty if the file is damaged, as the replicas hold most of them, too.
   */
  public Optional<byte[]> peerPositions() throws IOException {
    try {
      return peerPositionsFile.read();
    } catch (DataDirectoryException e) {
      peerPositionsFile.orphan(e);
      return Optional.empty();
    }
  }

  public void keepPeerPositions(byte[] content) throws IOException {
    peerPositionsFile.write(content);
  }

  /** Ranges whose logs may be lost; empty if this directory has not noted any. */
  public Optional<KeptLostLogs> lostLogs() throws IOException {
    return lostLogsFile.read(KeptLostLogs.class).filter(kept -> kept.directory().equals(id()));
  }

  public void keepLostLogs(Set<Integer> ranges, long loss) throws IOException {
    lostLogsFile.writeValue(new KeptLostLogs(id(), ranges, loss));
  }

  /** Feature level of the cluster when it last told: what files in this directory may need. */
  public FeatureLevel level() throws IOException {
    return levelFile.read(FeatureLevel.class).orElse(FeatureLevel.FIRST);
  }

  public void keepLevel(FeatureLevel level) throws IOException {
    levelFile.writeValue(level);
  }

  /** Unlocks the folder. */
  @Override
  public void close() throws IOException {
    lock.close();
  }
}
