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
 * Moves the data of a removed node into a folder inside its data directory, so that it can join as
 * a new node and its old data can be re-imported. After a crash the next start completes the move.
 * The identity file moves last, so it shows whether everything has moved.
 */
final class OrphanedDataMover {
  static final String PREFIX = "set-aside-";
  private static final String IDENTITY = "identity";
  private static final String BEGUN = "setting-aside";

  /**
   * Names that move, also with a suffix, as damaged and unfinished files have. The addresses of
   * peers and the number of starts stay, as do backups, the audit log and files that are not
   * Aitta's.
   */
  private static final Set<String> GOES =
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

  /**
   * Moves the data.
   *
   * @return the folder with it
   */
  Path begin(Instant now) throws IOException {
    String name = PREFIX + TIME.format(now);
    begun.write(name.getBytes(StandardCharsets.US_ASCII));
    return move(directory.resolve(name));
  }

  /**
   * Completes an interrupted move. Returns whether there was one that had not {@link #end ended}.
   */
  boolean resume() throws IOException {
    Optional<byte[]> name = begun.read();
    if (name.isEmpty()) {
      return false;
    }
    move(directory.resolve(new String(name.get(), StandardCharsets.US_ASCII)));
    return true;
  }

  /** Ends the move, once the directory has a new identity. */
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
          all.filter(path -> goes(path.getFileName().toString()))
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

  private static boolean goes(String name) {
    int end = name.indexOf('.');
    return GOES.contains(end < 0 ? name : name.substring(0, end));
  }
}
