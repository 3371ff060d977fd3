package aitta.server.cluster.membership.directory;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.server.persistence.journal.segment.DirectoryLock;
import aitta.server.support.io.Folders;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory that holds all persistent state of a node. It is locked until {@link #close} is
 * called or the process exits. The event journal and the tables are stored in subdirectories. Every
 * write is durable when its method returns. This class is thread-safe.
 */
public final class DataDirectory implements Closeable {
  /**
   * The content of the file that stores the {@link DirectoryClaims}.
   *
   * @param directory the id of the data directory that wrote the file
   */
  private record KeptClaims(String directory, DirectoryClaims claims) {}

  /**
   * The ranges whose Raft logs may have lost entries on this node.
   *
   * @param directory the id of the data directory in which the loss occurred
   * @param loss identifies the latest loss; each range's Raft state also stores this number
   * @param unverified the ranges in which this node must recover before it votes, whenever it comes
   *     to own them; empty before release 2.2.0
   */
  public record KeptLostLogs(
      String directory, Set<Integer> ranges, long loss, Set<Integer> unverified) {}

  /**
   * The name of the empty file which records that the node has left its cluster or was removed. The
   * node does not start while the file exists.
   */
  public static final String LEFT = "left";

  /**
   * The name of the text file which records that another cluster counts this node as a member. The
   * node does not start while the file exists.
   */
  public static final String SECOND_CLUSTER = "second-cluster";

  /** The name of the text file which describes an undeclared rollback until it is accepted. */
  private static final String ROLLED_BACK = "rolled-back";

  /** The name of the empty file which records that the stored settings may be outdated. */
  private static final String UNTRUSTED_SETTINGS = "untrusted-settings";

  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
  private static final String IDENTITY = "identity";

  /** The file that remains if release 1.1.0 crashed while it moved a removed node's data aside. */
  private static final String SETTING_ASIDE = "setting-aside";

  private final Path path;
  private final DirectoryLock lock;
  private final RandomGenerator random;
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
  private final AtomicFile scrubFile;
  private final List<String> metadataFiles =
      new ArrayList<>(List.of(DirectoryFingerprint.FILE, ExcusedMarks.FILE, RunMark.FILE));

  private volatile @Nullable DirectoryIdentity identity;
  private volatile long start;
  private volatile long claimNumber; // the number on disk; 0 until it is known
  private volatile @Nullable String rollback;

  private DataDirectory(Path path, DirectoryLock lock, RandomGenerator random) {
    this.path = path;
    this.lock = lock;
    this.random = random;
    this.identityFile = metadataFile(IDENTITY);
    this.ringFile = metadataFile("ring");
    this.claimsFile = metadataFile("claims");
    this.secretsFile = metadataFile("secrets");
    this.peersFile = metadataFile("peers");
    this.settingsFile = metadataFile("settings");
    this.voteFile = metadataFile("vote");
    this.startFile = metadataFile("start");
    this.damagedTablesFile = metadataFile("damaged-tables");
    this.peerPositionsFile = metadataFile("heard");
    this.levelFile = metadataFile("level");
    this.lostLogsFile = metadataFile("lost-logs");
    this.scrubFile = metadataFile("scrub");
  }

  private AtomicFile metadataFile(String name) {
    metadataFiles.add(name);
    return new AtomicFile(path, name);
  }

  /**
   * Opens and locks the directory for this process, creating it if necessary.
   *
   * @throws IOException if another process uses the directory
   * @throws DataDirectoryException if the directory belongs to another node or cluster, if it has
   *     the format of another Aitta version, or if a file in it is damaged
   */
  public static DataDirectory open(Path folder, NodeId node, String cluster) throws IOException {
    return open(folder, node, cluster, new SecureRandom());
  }

  /** Opens the directory, and draws its ids from {@code random}. */
  public static DataDirectory open(Path folder, NodeId node, String cluster, RandomGenerator random)
      throws IOException {
    Path path = folder.toAbsolutePath().normalize();
    // Read these two files first, so that a directory in an unsupported format is rejected before
    // its permissions or lock file are changed.
    new AtomicFile(path, IDENTITY).read();
    if (levelOf(path).number() < FeatureLevel.SECOND.number()) {
      throw new DataDirectoryException(
          "the data directory " + path + " has " + FeatureLevel.TOO_OLD);
    }
    Folders.create(path);
    if (!Folders.restrictToOwner(path)) {
      LOG.warn(
          "Other users of this machine may be able to read the data directory {}. Run chmod 700"
              + " on it, or set AITTA_DATA_DIR to a subdirectory of it",
          path);
    }
    DirectoryLock lock =
        DirectoryLock.acquire(path.resolve("lock"), new DirectoryCheck(path)::inUse);
    try {
      DataDirectory directory = new DataDirectory(path, lock, random);
      // Check the feature level before reading any file that only a newer version could decode.
      if (!directory.level().isKnown()) {
        throw new DataDirectoryException(
            "the data directory " + path + " needs " + directory.level().describeRequirement());
      }
      directory.identify(node, cluster);
      directory.start = directory.startFile.read(Long.class).orElse(0L);
      directory.rollback = directory.readText(ROLLED_BACK).orElse(null);
      return directory;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Reads the ring of a directory without opening or changing the directory.
   *
   * @throws DataDirectoryException if it has no ring, or was written by a newer version
   */
  public static Ring readRing(Path path) throws IOException {
    FeatureLevel level = levelOf(path);
    if (!level.isKnown()) {
      throw new DataDirectoryException(path + " needs " + level.describeRequirement());
    }
    return new AtomicFile(path, "ring")
        .read(Ring.class)
        .orElseThrow(() ->
            new DataDirectoryException(
                path + " has no file named ring; give the AITTA_DATA_DIR of a stopped node"));
  }

  /**
   * Keeps nodes from opening a directory until the result is closed. Nothing is written.
   *
   * @throws DataDirectoryException if a node is using the directory
   */
  public static Closeable lockForReading(Path path) throws IOException {
    Path file = path.resolve("lock");
    return Files.notExists(file)
        ? () -> {}
        : DirectoryLock.share(
            file,
            holder ->
                new DataDirectoryException(
                    path + " is in use by " + holder + "; stop that node first"));
  }

  /**
   * Declares that the directory of a stopped node was restored, so that the node treats it as a
   * copy when it starts. Repeating the call has no further effect.
   *
   * @return the node to which the directory belongs
   * @throws DataDirectoryException if this is no data directory, or if a node is using it
   */
  public static NodeId markRestored(Path path) throws IOException {
    Optional<DirectoryIdentity> identity =
        new AtomicFile(path, IDENTITY).read(DirectoryIdentity.class);
    if (identity.isEmpty()) {
      throw new DataDirectoryException(
          path + " has no file named identity; give the AITTA_DATA_DIR of a stopped node");
    }
    Closeable lock = lockForReading(path);
    try (lock) {
      new DirectoryFingerprint(path).erase();
    }
    return identity.get().node();
  }

  private void identify(NodeId node, String cluster) throws IOException {
    Optional<DirectoryIdentity> written = identityFile.read(DirectoryIdentity.class);
    DirectoryCheck check = new DirectoryCheck(path);
    if (written.isEmpty()) {
      check.isUnused(identityFile, List.of(ringFile, secretsFile, voteFile, startFile));
      createIdentity(node, cluster);
      return;
    }
    identity = written.get();
    check.belongsTo(node, cluster, identity);
    if (identity.rangesMade()) {
      check.isComplete(List.of(ringFile, claimsFile, secretsFile, startFile));
      if (level().number() > FeatureLevel.SECOND.number()) {
        check.isComplete(List.of(settingsFile));
      }
    }
    recognizeCopy();
  }

  /**
   * Gives the directory a new id if it is a copy, or was marked as one. Call this method only while
   * no actor system runs.
   */
  public synchronized void recognizeCopy() throws IOException {
    DirectoryFingerprint fingerprint = new DirectoryFingerprint(path);
    if (!fingerprint.matches()) {
      distrustSettings();
      // This directory is a copy, so give it a new id. Write the id before the fingerprint: in the
      // opposite order, a crash could leave a copy that passes for the original.
      keepIdentity(
          identity()
              .with(
                  newId(),
                  isIncomplete()
                      ? DirectoryIdentity.Trust.INCOMPLETE
                      : DirectoryIdentity.Trust.COPIED));
      fingerprint.make();
    }
  }

  private void createIdentity(NodeId node, String cluster) throws IOException {
    new DirectoryFingerprint(path).make();
    keepIdentity(new DirectoryIdentity(node, cluster, newId(), DirectoryIdentity.Trust.OWN, false));
  }

  private String newId() {
    return HexFormat.of().toHexDigits(random.nextLong());
  }

  private DirectoryIdentity identity() {
    return Objects.requireNonNull(identity);
  }

  private void keepIdentity(DirectoryIdentity next) throws IOException {
    identityFile.writeValue(next);
    if (identity == null || !identity.id().equals(next.id())) {
      claimNumber = 0;
    }
    identity = next;
  }

  public Path path() {
    return path;
  }

  public NodeId node() {
    return identity().node();
  }

  /** Returns the random id of this directory. A wiped or copied directory gets a new id. */
  public String id() {
    return identity().id();
  }

  /**
   * Returns whether this directory is a copy of another one, which may have accepted writes since
   * it was copied.
   */
  public boolean isCopied() {
    return identity().trust() == DirectoryIdentity.Trust.COPIED;
  }

  /** Returns whether this directory may have lost acknowledged writes. */
  public boolean isIncomplete() {
    return identity().trust() == DirectoryIdentity.Trust.INCOMPLETE;
  }

  /** Returns whether this directory holds every write that its node ever acknowledged. */
  public boolean isTrusted() {
    return identity().trust() == DirectoryIdentity.Trust.OWN;
  }

  /**
   * Returns whether this directory was empty when its node joined an existing ring, and its
   * replicas have not yet caught up with the other owners.
   */
  public boolean isNew() {
    return identity().trust() == DirectoryIdentity.Trust.NEW;
  }

  /** Records that this directory was empty when its node entered an existing ring. */
  public synchronized void markNew() throws IOException {
    keepIdentity(identity().with(identity().id(), DirectoryIdentity.Trust.NEW));
  }

  /**
   * Records that all replicas have caught up, so that {@link #isTrusted} returns true again. This
   * also has the effect of {@link #markRangesMade}.
   */
  public synchronized void markTrusted() throws IOException {
    keepIdentity(identity().with(identity().id(), DirectoryIdentity.Trust.OWN).withRangesMade());
  }

  /**
   * Returns whether the initial replicas of all ranges have been created in this directory. A
   * replica that is missing after that point was lost.
   */
  public boolean hasMadeRanges() {
    return identity().rangesMade();
  }

  /** Records that the initial replicas of all ranges have been created. */
  public synchronized void markRangesMade() throws IOException {
    keepIdentity(identity().withRangesMade());
  }

  /**
   * Records that this directory may have lost acknowledged writes. The directory gets a new id,
   * which invalidates everything recorded under the old id.
   */
  public synchronized void distrust() throws IOException {
    keepIdentity(identity().with(newId(), DirectoryIdentity.Trust.INCOMPLETE));
  }

  /**
   * Returns the names of the corrupt RocksDB tables that must be dropped before the store is used
   * again. An empty list means that all tables must be dropped, and an empty optional means that
   * none must.
   */
  public Optional<List<String>> damagedTables() throws IOException {
    return damagedTablesFile.read(String[].class).map(List::of);
  }

  public void keepDamagedTables(List<String> tables) throws IOException {
    damagedTablesFile.writeValue(tables.toArray(String[]::new));
  }

  public void forgetDamagedTables() throws IOException {
    damagedTablesFile.delete();
  }

  /**
   * Returns how many actor systems have been started on this directory, including the current one.
   */
  public long start() {
    return start;
  }

  /** Durably increments the start counter and returns the new value. */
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

  /** Returns which data directory currently holds each node id, as far as this node knows. */
  public DirectoryClaims claims() throws IOException {
    return claimsFile.read(KeptClaims.class).map(KeptClaims::claims).orElse(DirectoryClaims.NONE);
  }

  /**
   * Returns whether this directory has recorded in the {@link DirectoryClaims} that it holds this
   * node's id.
   */
  public boolean hasClaimed() throws IOException {
    return claimsFile
        .read(KeptClaims.class)
        .filter(kept -> kept.directory().equals(id()))
        .isPresent();
  }

  public void keepClaims(DirectoryClaims claims) throws IOException {
    // If the directory has just got a new id, the next actor system must still claim it.
    claimsFile.writeValue(new KeptClaims(claims.isHeldBy(node(), id()) ? id() : "", claims));
  }

  /**
   * Raises the number of this directory's claim, and stores the result before any peer can see it.
   *
   * @return {@code known} if the directory does not hold this node's id in those claims
   */
  public synchronized DirectoryClaims renewClaim(DirectoryClaims known) throws IOException {
    if (!known.isHeldBy(node(), id())) {
      return known;
    }
    long next = storedClaimNumber() + 1;
    DirectoryClaims renewed = known.with(node(), new DirectoryClaims.Claim(next, id()));
    keepClaims(renewed);
    claimNumber = next;
    return renewed;
  }

  /** Returns whether another node's claims prove that this directory was rolled back. */
  public boolean isRolledBackIn(DirectoryClaims others) throws IOException {
    long number = others.numberOf(node(), id());
    // The first comparison keeps the common case from waiting for a write to the disk.
    return number > claimNumber && hasClaimed() && number > storedClaimNumber();
  }

  private synchronized long storedClaimNumber() throws IOException {
    if (claimNumber == 0) {
      claimNumber = claims().numberOf(node(), id());
    }
    return claimNumber;
  }

  /**
   * Records that the directory was rolled back without a declaration. It counts as a copy from the
   * next call of {@link #recognizeCopy}.
   */
  public synchronized void markRolledBack(String evidence) throws IOException {
    new DirectoryFingerprint(path).erase();
    rollback = evidence;
    writeText(ROLLED_BACK, evidence);
  }

  /** Returns the evidence of a rollback that no operator has accepted yet. Does not block. */
  public Optional<String> rollback() {
    return Optional.ofNullable(rollback);
  }

  public synchronized void acceptRollback() throws IOException {
    if (rollback != null) {
      Files.deleteIfExists(path.resolve(ROLLED_BACK));
      Folders.force(path);
      rollback = null;
    }
  }

  /**
   * Returns the secrets that sign causal context tokens, newest first. A directory that has a ring
   * always has its secrets, because they are written first.
   */
  public List<byte[]> secrets() throws IOException {
    return secretsFile.read(byte[][].class).map(List::of).orElse(List.of());
  }

  public void keepSecrets(List<byte[]> secrets) throws IOException {
    secretsFile.writeValue(secrets.toArray(byte[][]::new));
  }

  /**
   * Returns the last known addresses of the peers. A damaged file yields an empty list, because the
   * peers can be rediscovered through the seeds.
   */
  public List<KnownPeer> peers() throws IOException {
    return peersFile.readOrOrphan(KnownPeer[].class).map(List::of).orElse(List.of());
  }

  public void keepPeers(List<KnownPeer> peers) throws IOException {
    peersFile.writeValue(peers.toArray(KnownPeer[]::new));
  }

  /**
   * Returns this node's vote for the first ring.
   *
   * @throws DataDirectoryException if the file is damaged and there is no ring yet, because a node
   *     that forgets its vote could vote twice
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
   * Returns the bucket properties and runtime settings, encoded by {@code
   * aitta.server.cluster.settings}.
   *
   * @throws DataDirectoryException if the file is damaged. Without it, the node would take strong
   *     buckets for eventual ones, and report their keys as absent.
   */
  public Optional<byte[]> settings() throws IOException {
    return settingsFile.read().filter(content -> content.length > 0);
  }

  public synchronized void keepSettings(byte[] content) throws IOException {
    settingsFile.write(content);
  }

  /** Returns false from {@link #distrustSettings} until {@link #trustSettings}, across restarts. */
  public boolean hasTrustedSettings() {
    return Files.notExists(path.resolve(UNTRUSTED_SETTINGS));
  }

  /** Records that the {@link #settings} may lack changes that this node has confirmed. */
  public void distrustSettings() throws IOException {
    Folders.force(Files.write(path.resolve(UNTRUSTED_SETTINGS), new byte[0]));
    Folders.force(path);
  }

  public void trustSettings() throws IOException {
    Files.deleteIfExists(path.resolve(UNTRUSTED_SETTINGS));
    Folders.force(path);
  }

  /** Returns the exception to throw when the content of {@link #settings} cannot be decoded. */
  public DataDirectoryException settingsDamaged(RuntimeException cause) {
    return settingsFile.damaged(cause);
  }

  /**
   * Returns how far each replica on the other owners had advanced its event sequence number when
   * this node last heard from it. The bytes are encoded by {@code aitta.server.eventual.replica}. A
   * damaged file yields an empty result, because the local replicas also store most of this
   * information.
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

  /**
   * Returns the ranges whose Raft logs may have been lost, or empty if this directory has recorded
   * no loss.
   */
  public Optional<KeptLostLogs> lostLogs() throws IOException {
    return lostLogsFile.read(KeptLostLogs.class).filter(kept -> kept.directory().equals(id()));
  }

  public void keepLostLogs(Set<Integer> ranges, long loss, Set<Integer> unverified)
      throws IOException {
    lostLogsFile.writeValue(new KeptLostLogs(id(), ranges, loss, unverified));
  }

  /**
   * Returns the last known feature level of the cluster. Files in this directory may need that
   * level to be read.
   */
  public FeatureLevel level() throws IOException {
    return levelOf(path);
  }

  /** Every release stores the level before the ring, so a directory without one has no data. */
  private static FeatureLevel levelOf(Path path) throws IOException {
    return new AtomicFile(path, "level").read(FeatureLevel.class).orElse(FeatureLevel.SECOND);
  }

  /** From level 3 on, the file of the settings exists even without any, so that its loss shows. */
  public synchronized void keepLevel(FeatureLevel level) throws IOException {
    if (level.number() > FeatureLevel.SECOND.number() && Files.notExists(settingsFile.path())) {
      keepSettings(new byte[0]);
    }
    levelFile.writeValue(level);
  }

  /** Returns whether the node has left its cluster, or has learned of its removal. */
  public boolean hasLeft() {
    return Files.exists(path.resolve(LEFT)) || Files.exists(path.resolve(SETTING_ASIDE));
  }

  public void markLeft() throws IOException {
    if (!hasLeft()) {
      Folders.force(Files.write(path.resolve(LEFT), new byte[0]));
      Folders.force(path);
    }
  }

  /** Returns the explanation that {@link #markSecondCluster} has stored, if there is one. */
  public Optional<String> secondCluster() throws IOException {
    return readText(SECOND_CLUSTER);
  }

  private Optional<String> readText(String name) throws IOException {
    Path file = path.resolve(name);
    return Files.exists(file)
        ? Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8))
        : Optional.empty();
  }

  public void markSecondCluster(String explanation) throws IOException {
    writeText(SECOND_CLUSTER, explanation);
  }

  private void writeText(String name, String text) throws IOException {
    Folders.force(Files.writeString(path.resolve(name), text));
    Folders.force(path);
  }

  /** Returns the state of the scrub, or empty if it was never stored or is damaged. */
  public <T> Optional<T> scrubState(Class<T> type) throws IOException {
    return scrubFile.readOrOrphan(type);
  }

  public void keepScrubState(Record state) throws IOException {
    scrubFile.writeValue(state);
  }

  /** Returns the names of the existing files that {@link #scrub} can verify. */
  public List<String> metadataFiles() {
    return metadataFiles.stream().filter(name -> Files.exists(path.resolve(name))).toList();
  }

  /** Verifies a file, repairs it if possible, and returns whether it was intact. */
  public boolean scrub(String name, FeatureLevel level) throws IOException {
    // Release 1.1.0 could not read a file whose extension was interrupted.
    return new AtomicFile(path, name).scrub(level.number() > FeatureLevel.SECOND.number());
  }

  /** Releases the lock on the directory. */
  @Override
  public void close() throws IOException {
    lock.close();
  }
}
