package aitta.server.cluster.membership.directory;

import aitta.server.support.io.Folders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Moves the data of a removed node into a subdirectory of its data directory, so that the node can
 * join as a new node and re-import its old data. After a crash, the next start completes the move.
 * The identity file is moved last, so its location shows whether the move is complete.
 */
final class OrphanedDataMover {
  static final String PREFIX = "set-aside-";
  private static final String IDENTITY = "identity";
  private static final String BEGUN = "setting-aside";

  /**
   * The names of the files to move. A name also matches with a suffix such as {@code .damaged} or
   * {@code .new}. Peer addresses, the restart counter, backups, the audit log and unknown files
   * stay in place.
   */
  private static final Set<String> MOVED_NAMES =
      Set.of(
          "birthmark",
          "claims",
          "damaged-tables",
          "heard",
          IDENTITY,
          "journal",
          "ring",
          "running",
          "secrets",
          "settings",
          "state",
          "vote");

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);

  private final Path directory;
  private final AtomicFile begun;

  OrphanedDataMover(Path directory) {
    this.directory = directory;
    this.begun = new AtomicFile(directory, BEGUN);
  }

  /** Moves the data into a new subdirectory, and returns that subdirectory. */
  Path begin(Instant now) throws IOException {
    String name = PREFIX + TIME.format(now);
    begun.write(name.getBytes(StandardCharsets.US_ASCII));
    return move(directory.resolve(name));
  }

  /**
   * Completes a move that a crash interrupted. Returns true if a move had begun and {@link #end}
   * had not been called yet.
   */
  boolean resume() throws IOException {
    Optional<byte[]> name = begun.read();
    if (name.isEmpty()) {
      return false;
    }
    move(directory.resolve(new String(name.get(), StandardCharsets.US_ASCII)));
    return true;
  }

  /** Marks the move as complete. Call this after the directory has received its new identity. */
  void end() throws IOException {
    begun.delete();
  }

  private Path move(Path target) throws IOException {
    Folders.create(target);
    if (Files.exists(target.resolve(IDENTITY))) {
      return target;
    }
    List<Path> leaving;
    try (Stream<Path> all = Files.list(directory)) {
      leaving =
          all.filter(path -> isMoved(path.getFileName().toString()))
              .sorted(Comparator.comparing(path -> path.endsWith(IDENTITY)))
              .toList();
    }
    for (Path path : leaving) {
      Files.move(path, target.resolve(path.getFileName()));
    }
    Folders.force(target);
    Folders.force(directory);
    return target;
  }

  private static boolean isMoved(String name) {
    int end = name.indexOf('.');
    return MOVED_NAMES.contains(end < 0 ? name : name.substring(0, end));
  }
}
