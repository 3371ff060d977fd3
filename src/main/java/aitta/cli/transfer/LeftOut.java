package aitta.cli.transfer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Counts what an import leaves out, and keeps it in a file if requested. */
public final class LeftOut {
  private final Path file;
  private long count;

  /**
   * @param file receives lines and items that can't be imported; null if these end the import
   */
  public LeftOut(Path file) {
    this.file = file;
  }

  /** Whether an import goes on without lines and items that can't be imported. */
  boolean isKept() {
    return file != null;
  }

  public synchronized long count() {
    return count;
  }

  /** Counts an entry that is no value. */
  synchronized void add() {
    count++;
  }

  /** Appends a line, which has its end, to the file. */
  synchronized void keep(byte[] line) throws IOException {
    count++;
    Files.write(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  void keep(Item item) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    new NdjsonWriter(line).write(item);
    keep(line.toByteArray());
  }
}
