package aitta.server.backup.continuous;

import aitta.core.version.Siblings;
import aitta.server.backup.continuous.IncrementHeader.Contents;
import aitta.server.backup.continuous.IncrementHeader.Section;
import aitta.server.backup.format.BackupDamagedException;
import aitta.server.backup.format.BackupFormatException;
import aitta.server.backup.format.ClusterSecrets;
import aitta.server.backup.format.Manifest;
import aitta.server.backup.format.MergedRows;
import aitta.server.backup.format.SavedRounds;
import aitta.server.backup.format.SavedRows;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.cluster.engine.LiveReplica;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes this node's incremental backups into the folder of one continuous backup. Each incremental
 * backup holds the changes made since the previous incremental backup. Not thread-safe.
 */
final class IncrementSaver {
  private static final Logger LOG = LoggerFactory.getLogger(IncrementSaver.class);

  /**
   * Number of incremental backups after which {@link #chain} is reread from the folder, to pick up
   * the files that compaction has merged.
   */
  private static final int BACKUPS_PER_LISTING = 64;

  /**
   * The time after which a backup writes a file even if nothing has changed. The {@link Timeline}
   * could otherwise not tell an idle period from a jump of the clock.
   */
  private static final Duration MAX_TIME_BETWEEN_FILES = Duration.ofHours(1);

  /** The node's replicas, as an incremental backup reads them. */
  interface Source {
    /**
     * Opens the current state of the replicas. A replica may be omitted if it has not changed since
     * it was last backed up.
     *
     * @param saved how far each replica has been backed up
     */
    List<LiveReplica> changed(Map<Integer, SavedPosition> saved) throws IOException;

    /**
     * Returns the ids of this node's replicas. Each id stands for either the eventual or the strong
     * data of one range; see {@link SavedPosition#part(int, boolean)}.
     */
    Set<Integer> parts();

    ClusterSecrets secrets();

    /**
     * Builds the manifest of a new backup file.
     *
     * @param since the time up to which the earlier files are complete
     */
    Manifest manifest(String fileName, Instant since);
  }

  /**
   * The changes of a replica that have not been backed up yet.
   *
   * @param saved how far the replica has already been backed up, or null to write all its keys
   * @param savedRound the last round of tombstone garbage collection that earlier files record
   */
  private record Change(
      LiveReplica replica, Section section, @Nullable SavedPosition saved, long savedRound) {}

  private final IncrementFolder folder;
  private final Source source;
  private final Clock clock;
  private final OpenSnapshots snapshots = new OpenSnapshots();
  private long number; // The sequence number of the last backup that wrote a file.
  private Map<Integer, SavedPosition> places = Map.of(); // How far each replica is backed up.
  private Instant savedUntil; // The time of the last backup. The files contain no later write.
  // The start time of the last backup. The files contain every earlier write.
  private Instant startedAt;
  private boolean hasBase; // If false, the next backup writes all data.
  private @Nullable IncrementHeader
      lastHeader; // The header of the last file; set if hasBase is true.
  private long bytes; // The size of the last backup.
  private @Nullable Increment
      mark; // The marker file that records that nothing has changed, or null.

  /**
   * The files from which the latest state is restored. The first file holds all data, and each
   * later file holds changes.
   */
  private List<Increment> chain;

  private long listedAt; // The sequence number at which the chain was last read from the folder.
  private int lastChecked; // The index of the file in the chain that was checked last.

  /** The time in the name of the last file whose writing failed, or null after a success. */
  private @Nullable Instant failedAt;

  /**
   * Opens a backup folder and resumes after its last incremental backup.
   *
   * @throws IOException if the folder belongs to another backup
   */
  IncrementSaver(IncrementFolder folder, Source source, Clock clock) throws IOException {
    this.folder = folder;
    this.source = source;
    this.clock = clock;
    this.savedUntil = clock.instant();
    this.startedAt = savedUntil;
    List<String> names = folder.storage().list().files();
    if (names.contains(StoredShare.OLD_MANIFEST)) {
      throw holdsAnotherBackup();
    }
    List<Increment> listed = IncrementFolder.parse(names);
    List<Increment> all = new ArrayList<>(listed);
    checkOwnFolder(all);
    chain = folder.path(all, Instant.MAX);
    // A crash leaves no file in a bucket. An object that cannot be read now may be readable later.
    List<Increment> kept = folder.storage().hidesUnfinishedFiles() ? listed : all;
    number = kept.stream().mapToLong(Increment::to).max().orElse(0);
    listedAt = number;
    if (!chain.isEmpty() && chainEnd() == number) {
      continueAfter(chain.get(chain.size() - 1));
    }
    Set<Increment> usable = Set.copyOf(kept);
    for (Increment one : listed) {
      if (one.isMarker() && mark == null) {
        mark = one;
      } else if (one.isMarker() || !usable.contains(one)) {
        folder.delete(one); // The file is left over from a crash.
      }
    }
  }

  private IOException holdsAnotherBackup() {
    return new IOException(folder.storage() + " already holds another backup; choose another name");
  }

  /**
   * Throws unless the folder's newest readable file was written by this node in the current format.
   * Without this check, compaction could delete the files of another backup.
   */
  private void checkOwnFolder(List<Increment> all) throws IOException {
    List<Increment> newestFirst =
        all.stream()
            .filter(one -> !one.isMarker())
            .sorted(Comparator.comparingLong(Increment::to).reversed())
            .toList();
    for (Increment one : newestFirst) {
      IncrementHeader header;
      try {
        header = folder.header(one);
      } catch (BackupDamagedException e) {
        continue;
      } catch (BackupFormatException e) {
        throw new IOException(
            folder.storage() + " holds a backup of another version of Aitta; choose another name",
            e);
      }
      if (header.contents().isOneTime()) {
        throw holdsAnotherBackup();
      }
      Manifest found = header.manifest();
      Manifest mine = source.manifest(one.fileName(), one.until());
      if (!found.ring().equals(mine.ring()) || !found.node().equals(mine.node())) {
        throw new IOException(
            "%s belongs to node %s of ring %s; choose another name for this backup"
                .formatted(folder.storage(), found.node(), found.ring()));
      }
      return;
    }
  }

  private void continueAfter(Increment last) throws IOException {
    try {
      lastHeader = folder.header(last);
      places = byPart(lastHeader.places());
      savedUntil = last.until();
      startedAt = savedUntil;
      hasBase = true;
    } catch (BackupDamagedException e) {
      LOG.error(
          "the last incremental backup is unusable, so the next one will write all data: {}",
          e.getMessage());
    }
  }

  private static Map<Integer, SavedPosition> byPart(List<SavedPosition> all) {
    Map<Integer, SavedPosition> places = new TreeMap<>();
    all.forEach(place -> places.put(place.part(), place));
    return places;
  }

  /**
   * Returns the time of the last incremental backup, or null if no usable file with all data (a
   * base) exists yet.
   */
  @Nullable Instant savedUntil() {
    return hasBase ? savedUntil : null;
  }

  /** Returns the sequence number of the last incremental backup that wrote a file. */
  long number() {
    return number;
  }

  /** Returns the size of the last incremental backup. */
  long bytes() {
    return bytes;
  }

  /**
   * Returns how far each replica has been backed up, keyed by {@link SavedPosition#part(int,
   * boolean)}.
   */
  Map<Integer, SavedPosition> places() {
    return places;
  }

  /** Makes the next backup a new base with all data, because an earlier file is unusable. */
  void startNewBase() {
    hasBase = false;
  }

  /**
   * Checks that the latest state can still be restored: each required file exists and has its full
   * length. The contents are not read.
   *
   * @param budget the time after which no further file is checked, because each file in a bucket
   *     needs a request. The next call continues with the remaining files
   * @throws BackupDamagedException if a file is lost, so that the next backup must write all data
   */
  void checkChain(Duration budget) throws IOException {
    boolean isIntact = chainEnd() == number && number < listedAt + BACKUPS_PER_LISTING;
    Instant deadline = clock.instant().plus(budget);
    for (int i = 0; i < chain.size() && isIntact && !clock.instant().isAfter(deadline); i++) {
      lastChecked = (lastChecked + 1) % chain.size();
      isIntact = folder.isComplete(chain.get(lastChecked));
    }
    // List the folder twice before reporting a lost file, because compaction may replace files
    // during a listing.
    for (int attempt = 0; attempt < 2 && !isIntact; attempt++) {
      List<Increment> all = new ArrayList<>(folder.list());
      all.removeIf(one -> one.to() > number); // The upload of such a file was reported as failed.
      chain = folder.path(all, Instant.MAX);
      listedAt = number;
      isIntact = chainEnd() == number;
    }
    if (!isIntact) {
      throw new BackupDamagedException(
          "the file %010d-… was missing or truncated".formatted(chainEnd()));
    }
  }

  private long chainEnd() {
    return chain.isEmpty() ? 0 : chain.get(chain.size() - 1).to();
  }

  /**
   * Writes an incremental backup. If that fails, the next successful backup includes the missed
   * changes.
   */
  void save() throws IOException {
    Map<Integer, SavedPosition> before = hasBase ? places : Map.of();
    Instant begun = clock.instant(); // The replicas contain every write before this time.
    List<LiveReplica> replicas = source.changed(before);
    snapshots.hold(replicas);
    try {
      Instant now = clock.instant(); // The replicas contain no write after this time.
      Map<Integer, SavedPosition> next = new TreeMap<>(before);
      next.keySet().retainAll(source.parts());
      List<Change> changes = new ArrayList<>();
      for (LiveReplica replica : replicas) {
        SavedPosition place = replica.position();
        Change change = snapshots.read(() -> change(replica, before.get(place.part())));
        next.put(place.part(), place);
        if (change != null) {
          changes.add(change);
        }
      }
      if (changes.isEmpty()
          && partialParts(next).equals(partialParts(before))
          && hasBase
          && isSoonAfterLastFile(now)
          && isHeaderCurrent()) {
        mark(begun);
        bytes = 0;
      } else {
        write(changes, next, now);
        number++;
      }
      places = next;
      savedUntil = now;
      startedAt = begun;
      hasBase = true;
    } finally {
      snapshots.close();
    }
  }

  private static List<Integer> partialParts(Map<Integer, SavedPosition> places) {
    return places.values().stream()
        .filter(SavedPosition::isPartial)
        .map(SavedPosition::part)
        .toList();
  }

  /** See {@link OpenSnapshots#closeIfStalled}. Any thread may call this method. */
  void abandonIfStalled() {
    snapshots.closeIfStalled();
  }

  /** Returns whether the last file has the current members and bucket properties. */
  private boolean isHeaderCurrent() {
    List<String> members =
        source.manifest(Objects.requireNonNull(lastHeader).fileName(), startedAt).members();
    return members.equals(lastHeader.manifest().members())
        && Arrays.equals(source.secrets().settings(), lastHeader.secrets().settings());
  }

  private boolean isSoonAfterLastFile(Instant now) {
    Instant last = chain.get(chain.size() - 1).named();
    return !now.isBefore(last) && now.isBefore(last.plus(MAX_TIME_BETWEEN_FILES));
  }

  /**
   * Creates a marker file that records that nothing has changed since the last backup, and deletes
   * the previous marker.
   */
  private void mark(Instant now) throws IOException {
    Increment next = new Increment(number, number, now);
    try (BackupStorage.NewFile empty = folder.storage().create(next.fileName())) {
      empty.commit();
    }
    if (mark != null) {
      folder.delete(mark);
    }
    mark = next;
  }

  /**
   * Determines which keys of a replica to back up. All keys are needed if the replica is new, or if
   * garbage collection may have removed keys whose deletion no backup file records.
   */
  private static @Nullable Change change(LiveReplica replica, @Nullable SavedPosition saved) {
    if (!replica.isReadable()) {
      return null;
    }
    SavedPosition now = replica.position();
    boolean isNew =
        saved == null || saved.taken() != now.taken() || saved.collections() > now.collections();
    long savedRound = isNew ? 0 : Objects.requireNonNull(saved).collections();
    SavedRounds rounds = roundsAfter(savedRound, replica);
    List<DeadKey> forgotten = rounds.keysOf(now.collections());
    boolean isWhole = isNew || !rounds.hasAllAfter(savedRound);
    Iterable<byte[]> names = isWhole ? null : replica.changedSince(Objects.requireNonNull(saved));
    if (names != null && !names.iterator().hasNext() && forgotten.isEmpty()) {
      return null;
    }
    long state = SavedPosition.isStrong(now.part()) ? now.next() : now.collections();
    long era = SavedPosition.isStrong(now.part()) ? now.start() : 0;
    Section section =
        new Section(now.part(), names == null, state, forgotten, Section.Kind.REPLICA, era);
    return new Change(replica, section, names == null ? null : saved, savedRound);
  }

  private static SavedRounds roundsAfter(long savedRound, LiveReplica replica) {
    long last = replica.position().collections();
    SavedRounds rounds = new SavedRounds(last);
    for (long number = last; number > Math.max(savedRound, last - SavedRounds.MAX); number--) {
      List<DeadKey> keys = replica.collectedKeys(number);
      if (keys.isEmpty()) {
        break;
      }
      rounds.add(number, keys);
    }
    return rounds;
  }

  private void write(List<Change> changes, Map<Integer, SavedPosition> next, Instant now)
      throws IOException {
    // A failed attempt may have created its file. Even if the clock has been set back since, this
    // file needs a later name to supersede that one; see IncrementFolder.parse.
    Instant named =
        failedAt == null || now.isAfter(failedAt.plusMillis(1)) ? now : failedAt.plusMillis(1);
    failedAt = named;
    Increment file = new Increment(hasBase ? number : 0, number + 1, named);
    IncrementHeader header =
        new IncrementHeader(
            source.manifest(file.fileName(), startedAt),
            source.secrets(),
            new Contents(List.copyOf(next.values()), false, List.of()));
    try (IncrementWriter writer = new IncrementWriter(folder, header)) {
      for (Change change : changes) {
        write(change, writer);
      }
      bytes = writer.finish();
    }
    failedAt = null;
    lastHeader = header;
    if (!hasBase) {
      chain.clear();
    }
    chain.add(file);
  }

  /** Looks up the changes again, because those of all replicas together might not fit in memory. */
  private void write(Change change, IncrementWriter writer) throws IOException {
    LiveReplica replica = change.replica();
    SavedRounds rounds =
        Objects.requireNonNull(snapshots.read(() -> roundsAfter(change.savedRound(), replica)));
    writer.begin(change.section(), rounds);
    if (change.saved() == null) {
      snapshots.visit(replica, null, writer::write);
    } else {
      CollectedKeysWriter merged =
          new CollectedKeysWriter(writer, rounds.rowsAfter(change.savedRound()));
      Iterable<byte[]> names =
          snapshots.read(() -> replica.changedSince(Objects.requireNonNull(change.saved())));
      snapshots.visit(replica, names, merged::write);
      merged.writeCollectedBefore(null);
    }
    writer.end();
  }

  /**
   * Writes the garbage-collected keys among the changed keys, in row order. A reader can then apply
   * the rounds of many files without holding them in memory.
   */
  private static final class CollectedKeysWriter {
    private final IncrementWriter writer;
    private final SavedRows collected;
    private byte @Nullable [] next; // Null after the last collected key.

    CollectedKeysWriter(IncrementWriter writer, SavedRows collected) throws IOException {
      this.writer = writer;
      this.collected = collected;
      this.next = collected.next();
    }

    void write(byte[] row, Siblings siblings) throws IOException {
      writeCollectedBefore(row);
      if (Arrays.equals(row, next)) {
        writer.write(row, MergedRows.newestFirst(siblings, collected.siblings()));
        next = collected.next();
      } else {
        writer.write(row, siblings);
      }
    }

    /** Writes the collected keys that precede a row, or all remaining ones if the row is null. */
    void writeCollectedBefore(byte @Nullable [] row) throws IOException {
      while (next != null && (row == null || Arrays.compareUnsigned(next, row) < 0)) {
        writer.write(next, collected.siblings());
        next = collected.next();
      }
    }
  }
}
