package aitta.server.store.backup.continuous;

import aitta.server.cluster.engine.LiveReplica;
import aitta.server.cluster.engine.SavedPlace;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.store.backup.continuous.IncrementHeader.Section;
import aitta.server.store.backup.format.BackupDamagedException;
import aitta.server.store.backup.format.BackupFormatException;
import aitta.server.store.backup.format.ClusterSecrets;
import aitta.server.store.backup.format.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves what has changed on this node since its last save, into the folder of one continuous
 * backup. For one thread.
 */
final class IncrementSaver {
  private static final Logger LOG = LoggerFactory.getLogger(IncrementSaver.class);

  /** Number of incremental backups after which {@link #chain} is shortened to compacted files. */
  private static final int SAVES_PER_LISTING = 64;

  /** Data of this node. */
  interface Source {
    /**
     * Opens the replicas as they are now. Those that have not changed since their place may be left
     * out.
     */
    List<LiveReplica> changed(Map<Integer, SavedPlace> saved) throws IOException;

    /** Parts of which there is a replica. */
    Set<Integer> parts();

    ClusterSecrets secrets();

    /**
     * Describes a file.
     *
     * @param since time up to which earlier files have everything
     */
    Manifest manifest(String fileName, Instant since);
  }

  /**
   * What a replica has that no file has yet.
   *
   * @param saved place from which on it is saved; null for everything
   */
  private record Change(LiveReplica replica, Section section, SavedPlace saved) {}

  private final IncrementFolder folder;
  private final Source source;
  private final Clock clock;
  private long number; // of the last save that has a file
  private Map<Integer, SavedPlace> places = Map.of(); // by part
  private Instant savedUntil; // time of the last save: the files have nothing later
  private Instant lookedAt; // when that began: they have everything from before
  private boolean hasBase; // else the next save has everything
  private long bytes; // of the last save
  private Increment mark; // says that nothing has changed since; null for none

  /** The files from which the latest state is restored, starting with a base. */
  private List<Increment> chain;

  private long listedAt; // the value of number when chain was read from the folder

  /**
   * Goes on after the last save in a folder.
   *
   * @throws IOException if the folder is of another backup
   */
  IncrementSaver(IncrementFolder folder, Source source, Clock clock) throws IOException {
    this.folder = folder;
    this.source = source;
    this.clock = clock;
    this.savedUntil = clock.instant();
    this.lookedAt = savedUntil;
    folder.create();
    if (Files.exists(folder.path().resolve(Manifest.FILE))) {
      throw new IOException(folder.path() + " has another backup: take another name");
    }
    List<Increment> all = new ArrayList<>(folder.list());
    checkOwnFolder(all);
    chain = folder.path(all, Instant.MAX);
    number = all.stream().mapToLong(Increment::to).max().orElse(0);
    listedAt = number;
    if (!chain.isEmpty() && chainEnd() == number) {
      continueAfter(chain.get(chain.size() - 1));
    }
    for (Increment one : folder.list()) {
      if (one.isMark() && mark == null) {
        mark = one;
      } else if (one.isMark() || !all.contains(one)) {
        folder.delete(one); // what a crash has left
      }
    }
  }

  /**
   * Refuses the folder unless its newest readable file is from this node and in this format.
   * Compaction would otherwise delete the files of another backup.
   */
  private void checkOwnFolder(List<Increment> all) throws IOException {
    List<Increment> newestFirst =
        all.stream()
            .filter(one -> !one.isMark())
            .sorted(Comparator.comparingLong(Increment::to).reversed())
            .toList();
    for (Increment one : newestFirst) {
      Manifest found;
      try (IncrementReader reader = new IncrementReader(folder.file(one))) {
        found = reader.header().manifest();
      } catch (BackupDamagedException e) {
        continue;
      } catch (BackupFormatException e) {
        throw new IOException(
            folder.path() + " holds a backup of another version of Aitta: take another name", e);
      }
      Manifest mine = source.manifest(one.fileName(), one.until());
      if (!found.ring().equals(mine.ring()) || !found.node().equals(mine.node())) {
        throw new IOException(
            "%s is of node %s of ring %s: take another name"
                .formatted(folder.path(), found.node(), found.ring()));
      }
      return;
    }
  }

  private void continueAfter(Increment last) throws IOException {
    try (IncrementReader reader = new IncrementReader(folder.file(last))) {
      places = byPart(reader.header().places());
      savedUntil = last.until();
      lookedAt = savedUntil;
      hasBase = true;
    } catch (BackupDamagedException e) {
      LOG.error("the next save has everything, as the last one is of no use: {}", e.getMessage());
    }
  }

  private static Map<Integer, SavedPlace> byPart(List<SavedPlace> all) {
    Map<Integer, SavedPlace> places = new TreeMap<>();
    all.forEach(place -> places.put(place.part(), place));
    return places;
  }

  /** Time of the last save; null before the first save. */
  Instant savedUntil() {
    return hasBase ? savedUntil : null;
  }

  /** Number of the last save that has a file. */
  long number() {
    return number;
  }

  /** Size of the last save. */
  long bytes() {
    return bytes;
  }

  /** What is saved, by part. */
  Map<Integer, SavedPlace> places() {
    return places;
  }

  /** Has everything saved once more, as an earlier file is of no use. */
  void beginAnew() {
    hasBase = false;
  }

  /**
   * Checks that the latest state can still be restored: each file that it needs exists and has its
   * full length. The contents are not read.
   *
   * @throws BackupDamagedException if a file is lost, so that a new base is needed
   */
  void checkChain() throws IOException {
    boolean isIntact = chainEnd() == number && number < listedAt + SAVES_PER_LISTING;
    for (Increment one : chain) {
      isIntact = isIntact && folder.isComplete(one);
    }
    // Compaction may replace files during a listing, so one listing does not prove a loss.
    for (int attempt = 0; attempt < 2 && !isIntact; attempt++) {
      folder.create();
      chain = folder.path(new ArrayList<>(folder.list()), Instant.MAX);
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

  /** Saves what has changed. Whatever fails, the next save has it. */
  void save() throws IOException {
    // Where the clock was set back, a base is found by its own time alone.
    hasBase &= !clock.instant().isBefore(savedUntil);
    Map<Integer, SavedPlace> before = hasBase ? places : Map.of();
    Instant begun = clock.instant(); // all from before is in them, however long opening takes
    List<LiveReplica> replicas = source.changed(before);
    try {
      Instant now = clock.instant(); // nothing that was written later is in the replicas
      Map<Integer, SavedPlace> next = new TreeMap<>(before);
      next.keySet().retainAll(source.parts());
      List<Change> changes = new ArrayList<>();
      for (LiveReplica replica : replicas) {
        SavedPlace place = replica.place();
        Change change = change(replica, before.get(place.part()));
        next.put(place.part(), place);
        if (change != null) {
          changes.add(change);
        }
      }
      if (changes.isEmpty() && hasBase) {
        mark(begun);
        bytes = 0;
      } else {
        write(changes, next, now);
        number++;
      }
      places = next;
      savedUntil = now;
      lookedAt = begun;
      hasBase = true;
    } finally {
      replicas.forEach(LiveReplica::close);
    }
  }

  /** Notes that nothing has changed since the last save. Only the last such note stays. */
  private void mark(Instant now) throws IOException {
    Increment next = new Increment(number, number, now);
    Files.createFile(folder.file(next));
    if (mark != null) {
      folder.delete(mark);
    }
    mark = next;
  }

  /**
   * Finds what to save: everything where keys may be forgotten that no file says to be deleted.
   *
   * @return null for nothing
   */
  private static Change change(LiveReplica replica, SavedPlace saved) {
    SavedPlace now = replica.place();
    boolean isNew = saved == null || saved.taken() != now.taken();
    long missed = isNew ? 0 : now.collections() - saved.collections();
    List<DeadKey> forgotten = isNew || missed != 0 ? replica.forgotten() : List.of();
    boolean isWhole = isNew || missed != 0 && (missed != 1 || forgotten.isEmpty());
    List<byte[]> names = isWhole ? null : replica.changedSince(saved);
    if (names != null && names.isEmpty() && forgotten.isEmpty()) {
      return null;
    }
    long state = SavedPlace.isStrong(now.part()) ? now.next() : now.collections();
    Section section = new Section(now.part(), names == null, state, forgotten);
    return new Change(replica, section, names == null ? null : saved);
  }

  private void write(List<Change> changes, Map<Integer, SavedPlace> next, Instant now)
      throws IOException {
    Increment file = new Increment(hasBase ? number : 0, number + 1, now);
    IncrementHeader header =
        new IncrementHeader(
            source.manifest(file.fileName(), lookedAt),
            source.secrets(),
            List.copyOf(next.values()));
    try (IncrementWriter writer = new IncrementWriter(folder.file(file), header)) {
      for (Change change : changes) {
        writer.begin(change.section());
        // Names are looked up once more, since those of all replicas could be too many.
        change
            .replica()
            .visit(
                change.saved() == null ? null : change.replica().changedSince(change.saved()),
                writer::write);
        writer.end();
      }
      writer.finish();
      bytes = Files.size(folder.file(file));
    }
    if (!hasBase) {
      chain.clear();
    }
    chain.add(file);
  }
}
