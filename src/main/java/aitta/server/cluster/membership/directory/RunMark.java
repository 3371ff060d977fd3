package aitta.server.cluster.membership.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * File that shows whether the machine stopped while the data directory was in use. Writes that were
 * acknowledged but not yet forced to disk are then lost: up to the last second of them under {@code
 * periodic} durability. The end of the process alone loses nothing.
 *
 * <p>Safe for use by many threads.
 */
public final class RunMark {
  private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");

  /** State in which the directory was left. */
  private enum Left {
    CLOSED,
    /** In use; every acknowledged write had been forced to disk. */
    FORCED,
    /** In use; the last acknowledged writes may not have been forced to disk. */
    UNFORCED
  }

  private record Mark(Left left, String boot) {}

  private final AtomicFile file;
  private final String boot;
  private final boolean periodic;
  private boolean suspect;

  /**
   * @param boot id of the current boot of the machine; empty if unknown
   */
  private RunMark(AtomicFile file, String boot, boolean periodic) {
    this.file = file;
    this.boot = boot;
    this.periodic = periodic;
  }

  /**
   * Reads how the directory was left, and marks it as in use.
   *
   * @param periodic whether writes are acknowledged from now on before they are forced
   */
  public static RunMark begin(DataDirectory directory, boolean periodic) throws IOException {
    return begin(directory.path(), directory.hasMadeRanges(), boot(), periodic);
  }

  public static RunMark begin(Path folder, boolean holdsData, String boot, boolean periodic)
      throws IOException {
    RunMark mark = new RunMark(new AtomicFile(folder, "running"), boot, periodic);
    mark.suspect = holdsData && mark.mayHaveLost();
    mark.write(periodic ? Left.UNFORCED : Left.FORCED);
    return mark;
  }

  /** Id of the current boot; empty on systems other than Linux. */
  private static String boot() {
    try {
      return Files.readString(BOOT, StandardCharsets.US_ASCII).strip();
    } catch (IOException e) {
      return "";
    }
  }

  /** Whether writes may have been lost. A missing or damaged mark counts as yes. */
  private boolean mayHaveLost() throws IOException {
    try {
      Mark left = file.read(Mark.class).orElse(null);
      return left == null
          || left.left() == Left.UNFORCED && (boot.isEmpty() || !left.boot().equals(boot));
    } catch (DataDirectoryException e) {
      file.orphan(e);
      return true;
    }
  }

  /**
   * Whether acknowledged writes may have been lost when the machine stopped, and this is not yet
   * settled.
   */
  public synchronized boolean isSuspect() {
    return suspect;
  }

  /** Ends the suspicion: the replicas have everything that others know of. */
  public synchronized void clear() throws IOException {
    if (suspect) {
      suspect = false;
      write(periodic ? Left.UNFORCED : Left.FORCED);
    }
  }

  /** Marks the directory as closed, with everything on disk. */
  public synchronized void close() throws IOException {
    write(Left.CLOSED);
  }

  /** Writes the mark. A suspicion outlasts any number of starts. */
  private void write(Left left) throws IOException {
    file.writeValue(suspect ? new Mark(Left.UNFORCED, "") : new Mark(left, boot));
  }
}
