package aitta.server.backup.continuous;

import aitta.core.strong.SavedObjects;
import aitta.core.version.Siblings;
import aitta.server.backup.continuous.IncrementHeader.Section;
import aitta.server.backup.format.Manifest;
import aitta.server.backup.format.MemoryRows;
import aitta.server.backup.format.MergedRows;
import aitta.server.backup.format.SavedReplica;
import aitta.server.backup.format.SavedRounds;
import aitta.server.backup.format.SavedRows;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.strong.table.StrongRowNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a chain of one node's consecutive backup files as if they were a single file. Not
 * thread-safe.
 */
final class IncrementChain implements AutoCloseable {
  private final BackupStorage folder;
  private final List<IncrementReader> readers = new ArrayList<>(); // Newest file first.

  /**
   * Opens the files of a chain.
   *
   * @param path a non-empty result of {@link Increment#path}
   * @throws aitta.server.backup.format.BackupDamagedException naming the file, if a file is missing
   *     or damaged
   */
  IncrementChain(BackupStorage folder, List<Increment> path) throws IOException {
    this.folder = folder;
    try {
      for (Increment one : path) {
        readers.add(0, new IncrementReader(folder, one));
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Returns the header of the newest file. */
  IncrementHeader header() {
    return readers.get(0).header();
  }

  /** Returns the header for the file that results from compacting this chain. */
  IncrementHeader header(String fileName) {
    Manifest since = readers.get(readers.size() - 1).header().manifest();
    return new IncrementHeader(
        header().manifest().forCompactedFile(fileName, since.started()),
        header().secrets(),
        header().contents());
  }

  /**
   * Returns the ids of the replicas that the node held when it wrote the first or the last file;
   * see {@link SavedPosition#part(int, boolean)}. Any other replica in the chain has moved to new
   * owners, whose backups contain its data.
   */
  Set<Integer> held() {
    return Stream.of(readers.get(0), readers.get(readers.size() - 1))
        .flatMap(reader -> reader.header().places().stream())
        .map(SavedPosition::part)
        .collect(Collectors.toSet());
  }

  /**
   * Returns one replica, merged across all files, or null if no file contains it. Callers must
   * request ascending values of {@code part}, and each call invalidates the previous result.
   *
   * @param part identifies the range and the engine; see {@link SavedPosition#part(int, boolean)}
   */
  @Nullable SavedReplica replica(int part) throws IOException {
    List<IncrementReader> found = new ArrayList<>();
    boolean isWhole = false;
    SavedRounds rounds = null;
    for (IncrementReader reader : readers) {
      List<Section> sections = advanceTo(part, reader);
      if (sections.isEmpty()) {
        continue;
      }
      if (rounds == null) {
        rounds = new SavedRounds(Objects.requireNonNull(reader.section()).collections());
      }
      for (Section section : sections) {
        rounds.add(section.collections(), section.forgotten());
      }
      if (!isWhole) {
        found.add(reader);
        isWhole = Objects.requireNonNull(reader.section()).isWhole();
      }
    }
    if (rounds == null) {
      return null;
    }
    long collections = Objects.requireNonNull(found.get(0).section()).collections();
    long era = found.get(0).section().era();
    SavedRows rows =
        new MergedRows(
            found.stream().map(IncrementReader::rows).toList(),
            SavedPosition.isStrong(part) ? SavedObjects::newer : MergedRows::newestFirst);
    boolean isComplete =
        header().places().stream().anyMatch(place -> place.part() == part && !place.isPartial());
    rows = isWhole && SavedPosition.isStrong(part) ? new StrongRows(rows) : rows;
    return new SavedReplica(
        folder + ": range " + part / 2, isWhole, isComplete, collections, era, rounds, rows);
  }

  /**
   * Advances a file to the section of a replica. Returns the headers of all sections of that part,
   * or an empty list if the file lacks the replica.
   */
  private static List<Section> advanceTo(int part, IncrementReader reader) throws IOException {
    List<Section> sections = new ArrayList<>();
    while (reader.section() != null && reader.section().part() <= part) {
      if (reader.section().part() == part) {
        sections.add(reader.section());
        if (reader.section().kind() == Section.Kind.REPLICA) {
          return sections;
        }
      }
      reader.nextSection();
    }
    return List.of();
  }

  /**
   * Returns the hints for the keys of a range, which only the file of a one-time backup has. Call
   * this method before requesting the replicas of the range.
   */
  SavedRows hints(int range) throws IOException {
    IncrementReader reader = readers.get(0);
    int part = SavedPosition.part(range, false);
    while (reader.section() != null && reader.section().part() < part) {
      reader.nextSection();
    }
    Section found = reader.section();
    boolean hasHints = found != null && found.part() == part && found.kind() == Section.Kind.HINTS;
    return hasHints ? reader.rows() : new MemoryRows();
  }

  @Override
  public void close() throws IOException {
    for (IncrementReader reader : readers) {
      reader.close();
    }
  }

  /**
   * Filters deleted data out of the merged rows of strong buckets. It drops each field (of a map,
   * set or list) that is absent from the newest state of its object. It also drops each such object
   * that has no field left.
   */
  private static final class StrongRows implements SavedRows {
    private record Found(byte[] row, Siblings siblings) {}

    private final SavedRows merged;
    private long lastChange; // The id of the current object's last change.
    // An object's row, held back until one of the object's fields turns out to be live.
    private @Nullable Found object;
    // The field to return on the next call, after the row of its object has been returned.
    private @Nullable Found field;
    private @Nullable Found shown;

    StrongRows(SavedRows merged) {
      this.merged = merged;
    }

    @Override
    public byte @Nullable [] next() throws IOException {
      shown = field;
      field = null;
      while (shown == null) {
        byte[] row = merged.next();
        if (row == null) {
          return null;
        }
        Found found = new Found(row, merged.siblings());
        if (!StrongRowNames.keyOf(row).isPart()) {
          lastChange = SavedObjects.lastChange(found.siblings);
          object = found.siblings.versions().isEmpty() ? found : null;
          shown = object == null ? found : null;
        } else if (SavedObjects.lastChange(found.siblings) == lastChange) {
          shown = object == null ? found : object;
          field = object == null ? null : found;
          object = null;
        }
      }
      return shown.row;
    }

    @Override
    public Siblings siblings() {
      return Objects.requireNonNull(shown).siblings;
    }
  }
}
