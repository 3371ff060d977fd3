package aitta.server.persistence.journal.segment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Defines the file names in a journal directory: {@code <generation>.segment} for segments, {@code
 * <number>.spare} for preallocated files, {@code <number>.preparing} for files being preallocated,
 * and the lock file.
 */
public record JournalFiles(Path dir) {
  private static final String SEGMENT = ".segment";
  private static final String SPARE = ".spare";
  private static final String PREPARING = ".preparing";

  public Path lock() {
    return dir.resolve("journal.lock");
  }

  public Path segment(long generation) {
    return numbered(generation, SEGMENT);
  }

  public Path spare(long number) {
    return numbered(number, SPARE);
  }

  public Path preparing(long number) {
    return numbered(number, PREPARING);
  }

  /**
   * Returns the numbers ("generations") of the existing segment files in ascending order, which is
   * oldest first.
   */
  public List<Long> generations() throws IOException {
    return numbers(SEGMENT);
  }

  public List<Long> spares() throws IOException {
    return numbers(SPARE);
  }

  /** Returns the files whose preallocation was interrupted by a crash. */
  List<Path> unfinished() throws IOException {
    return numbers(PREPARING).stream().map(this::preparing).toList();
  }

  private Path numbered(long number, String kind) {
    return dir.resolve(String.format(Locale.ROOT, "%020d%s", number, kind));
  }

  private List<Long> numbers(String kind) throws IOException {
    try (Stream<Path> names = Files.list(dir)) {
      return names
          .map(path -> path.getFileName().toString())
          .filter(name -> name.matches("\\d{20}\\" + kind))
          .map(name -> Long.valueOf(name.substring(0, 20)))
          .sorted()
          .toList();
    }
  }
}
