package aitta.cli.transfer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Counts the records that an import skips, and saves them to a file if {@code --skip-bad} is given.
 */
public final class SkippedRecords {
  private final @Nullable Path file;
  private long count;

  /**
   * Starts with a count of zero.
   *
   * @param file the file to which records that cannot be imported are appended, or null to abort
   *     the import at such a record
   */
  public SkippedRecords(@Nullable Path file) {
    this.file = file;
  }

  /** Returns whether the import skips records that cannot be imported, instead of aborting. */
  boolean isSkippingEnabled() {
    return file != null;
  }

  public synchronized long count() {
    return count;
  }

  /** Counts a skipped archive entry that has no content, such as a symbolic link. */
  synchronized void add() {
    count++;
  }

  /**
   * Counts a skipped line and appends it to the file. The line must include its line terminator.
   */
  synchronized void save(byte[] line) throws IOException {
    count++;
    Files.write(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  void save(Item item) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    new NdjsonWriter(line).write(item);
    save(line.toByteArray());
  }
}
