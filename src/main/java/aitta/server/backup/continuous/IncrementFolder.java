package aitta.server.backup.continuous;

import aitta.server.backup.format.TimeSpan;
import aitta.server.backup.storage.BackupStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.commons.io.function.IORunnable;
import org.jspecify.annotations.Nullable;

/**
 * The folder of one node's files in a backup: {@code <storage>/<backup>/<node>}.
 *
 * @param beforeWrite runs before each piece of a file is written, and throws to discard the file
 */
public record IncrementFolder(BackupStorage storage, IORunnable beforeWrite) {
  /**
   * The first bytes of the trailer that ends each file. The trailer is a zstd skippable frame:
   * these bytes are its magic number and payload size, and its 8-byte payload is the length of the
   * preceding data.
   */
  private static final byte[] END = {0x50, 0x2a, 0x4d, 0x18, 8, 0, 0, 0};

  private static final int TRAILER_BYTES = END.length + Long.BYTES;

  public IncrementFolder(BackupStorage storage) {
    this(storage, () -> {});
  }

  void delete(Increment one) throws IOException {
    storage.delete(one.fileName());
  }

  /**
   * Deletes the attempts that {@link #parse} hides, up to the backup with the number {@code to}.
   * Call this method before deleting their successors, whose place they would otherwise take.
   */
  void deleteSuperseded(long to) throws IOException {
    List<String> names = storage.list().files();
    Set<Increment> current = Set.copyOf(parse(names));
    for (Increment one : names.stream().map(Increment::parse).flatMap(Optional::stream).toList()) {
      if (one.to() <= to && !current.contains(one)) {
        delete(one);
      }
    }
  }

  /** Lists the backup files in the folder; see {@link #parse}. */
  List<Increment> list() throws IOException {
    return parse(storage.list().files());
  }

  /**
   * Returns the backup files among the sorted names, with corrected times.
   *
   * <p>An upload that was reported as failed can still create its file. The next attempt has the
   * same numbers, a later time and more changes, and later files build on it. Only the last attempt
   * is therefore returned.
   */
  static List<Increment> parse(List<String> names) {
    List<Increment> all = new ArrayList<>();
    for (Increment one : names.stream().map(Increment::parse).flatMap(Optional::stream).toList()) {
      Increment before = all.isEmpty() ? null : all.get(all.size() - 1);
      if (before != null && !one.isMarker() && one.coversSameBackups(before)) {
        all.remove(all.size() - 1);
      }
      all.add(one);
    }
    return Timeline.corrected(all);
  }

  IncrementHeader header(Increment one) throws IOException {
    try (IncrementReader reader = new IncrementReader(storage, one)) {
      return reader.header();
    }
  }

  /**
   * Finds the shortest chain of complete files that restores the state at time {@code at}.
   *
   * @param all all files in the folder. Files that turn out to be truncated are removed from this
   *     collection
   */
  List<Increment> path(Collection<Increment> all, Instant at) throws IOException {
    while (true) {
      List<Increment> path = Increment.path(Increment.byStart(all), 0, Long.MAX_VALUE, at);
      List<Increment> cutShort = new ArrayList<>();
      for (Increment one : path) {
        if (!isComplete(one)) {
          cutShort.add(one);
        }
      }
      if (cutShort.isEmpty()) {
        return path;
      }
      all.removeAll(cutShort);
    }
  }

  /**
   * Returns the most recent span in which every point in time can be restored. For example, suppose
   * the folder has the files 0-1, 2-3, 0-4 and 4-5, named by the backups that they cover. File 2-3
   * is useless without 1-2, so the span starts at backup 4.
   *
   * @return null if nothing can be restored
   */
  @Nullable TimeSpan span() throws IOException {
    List<Increment> all = new ArrayList<>();
    for (Increment one : list()) {
      if (one.isMarker() || isFinished(one)) {
        all.add(one);
      }
    }
    return spanOf(all);
  }

  /**
   * Like {@link #span}, but opens at most the files that restore the latest state, and assumes that
   * the others are complete. A folder can hold many thousands of files.
   */
  @Nullable TimeSpan spanByFileNames(List<Increment> files) throws IOException {
    List<Increment> all = new ArrayList<>(files);
    if (!storage.hidesUnfinishedFiles()) {
      path(all, Instant.MAX); // Removes the file that is still being written.
    }
    return spanOf(all);
  }

  private static @Nullable TimeSpan spanOf(List<Increment> all) {
    all.sort(Comparator.comparingLong(Increment::to));
    NavigableMap<Long, Instant> restorable = new TreeMap<>(); // Keyed by Increment.to.
    for (Increment one : all) {
      boolean hasPredecessor = one.from() == 0 || restorable.containsKey(one.from());
      if (!one.isMarker() && hasPredecessor) {
        restorable.put(one.to(), one.until());
      }
    }
    if (restorable.isEmpty()) {
      return null;
    }
    long last = restorable.lastKey();
    long first = last;
    while (restorable.containsKey(first - 1)) {
      first--;
    }
    Instant until =
        all.stream()
            .filter(one -> one.isMarker() && one.to() == last)
            .map(Increment::until)
            .reduce(restorable.get(last), (one, other) -> one.isAfter(other) ? one : other);
    return new TimeSpan(Objects.requireNonNull(restorable.get(first)), until);
  }

  /** Describes the {@link #span} for an error message. */
  public String describeSpan() throws IOException {
    TimeSpan span = span();
    return storage + (span == null ? " has no time that can be restored" : " covers " + span);
  }

  /**
   * Returns the trailer that marks a file as completely written.
   *
   * @param length the number of bytes before the trailer
   */
  static ByteBuffer end(long length) {
    return ByteBuffer.allocate(TRAILER_BYTES).put(END).putLong(length).flip();
  }

  /** Returns whether the writer of a listed file has finished it, without a request to a bucket. */
  boolean isFinished(Increment one) throws IOException {
    return storage.hidesUnfinishedFiles() || isComplete(one);
  }

  /** Returns whether a file exists and ends with a valid trailer. */
  boolean isComplete(Increment one) throws IOException {
    return lengthIfComplete(one) > 0;
  }

  /** Returns the length of a file, or 0 unless it {@linkplain #isComplete is complete}. */
  long lengthIfComplete(Increment one) throws IOException {
    try {
      BackupStorage.Tail tail = storage.tail(one.fileName(), TRAILER_BYTES);
      boolean hasTrailer =
          ByteBuffer.wrap(tail.bytes()).equals(end(tail.fileBytes() - TRAILER_BYTES));
      return hasTrailer ? tail.fileBytes() : 0;
    } catch (NoSuchFileException e) {
      return 0;
    }
  }
}
