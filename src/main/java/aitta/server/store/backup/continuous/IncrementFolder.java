package aitta.server.store.backup.continuous;

import aitta.server.store.backup.format.TimeSpan;
import aitta.server.support.io.Folders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The folder of one node's continuous backup: {@code <folder>/<backup>/<node>}. It may be a mounted
 * object store, so files are written once under their final name, and are never renamed or
 * modified.
 */
public record IncrementFolder(Path path) {
  /**
   * The first bytes of the trailer that ends each file. The trailer is a zstd skippable frame:
   * these bytes are its magic number and payload size, and its 8-byte payload is the length of the
   * preceding data.
   */
  private static final byte[] END = {0x50, 0x2a, 0x4d, 0x18, 8, 0, 0, 0};

  /** Returns whether a folder contains files of a continuous backup. */
  public static boolean isContinuousBackup(Path folder) throws IOException {
    return Files.isDirectory(folder) && !new IncrementFolder(folder).list().isEmpty();
  }

  void create() throws IOException {
    Folders.create(path); // The folder holds secrets, so its permissions are restricted.
  }

  Path file(Increment one) {
    return path.resolve(one.fileName());
  }

  void delete(Increment one) throws IOException {
    Files.deleteIfExists(file(one));
  }

  /** Lists all incremental backup files in the folder, with corrected times. */
  List<Increment> list() throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return Timeline.corrected(
          files
              .map(file -> Increment.parse(file.getFileName().toString()))
              .flatMap(Optional::stream)
              .toList());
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
  TimeSpan span() throws IOException {
    List<Increment> all = new ArrayList<>();
    for (Increment one : list()) {
      if (one.isMarker() || isComplete(one)) {
        all.add(one);
      }
    }
    return spanOf(all);
  }

  /**
   * Like {@link #span}, but opens only the files that restore the latest state, and assumes that
   * the others are complete. A folder can hold many thousands of files.
   */
  TimeSpan spanByFileNames() throws IOException {
    List<Increment> all = new ArrayList<>(list());
    path(all, Instant.MAX); // Removes the file that is still being written.
    return spanOf(all);
  }

  private static TimeSpan spanOf(List<Increment> all) {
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
    return new TimeSpan(restorable.get(first), until);
  }

  /** Describes the {@link #span} for an error message. */
  public String describeSpan() throws IOException {
    TimeSpan span = span();
    return path + (span == null ? " has no time that can be restored" : " covers " + span);
  }

  /**
   * Returns the trailer that marks a file as completely written.
   *
   * @param length the number of bytes before the trailer
   */
  static ByteBuffer end(long length) {
    return ByteBuffer.allocate(END.length + Long.BYTES).put(END).putLong(length).flip();
  }

  /** Returns whether a file exists and ends with a valid trailer. */
  boolean isComplete(Increment one) throws IOException {
    try (SeekableByteChannel channel = Files.newByteChannel(file(one))) {
      long length = channel.size() - END.length - Long.BYTES;
      if (length < 0) {
        return false;
      }
      ByteBuffer end = ByteBuffer.allocate(END.length + Long.BYTES);
      channel.position(length);
      while (end.hasRemaining() && channel.read(end) >= 0) {
        // Keep reading until the buffer is full.
      }
      return end.flip().equals(end(length));
    } catch (NoSuchFileException e) {
      return false;
    }
  }
}
