package aitta.server.cluster.membership.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A marker file that detects whether the machine crashed while the data directory was in use. With
 * {@code periodic} durability, a machine crash can lose the last second of writes, which were
 * acknowledged but not yet fsynced. If only the process crashes, nothing is lost.
 *
 * <p>This class is thread-safe.
 */
public final class RunMark {
  static final String FILE = "running";

  private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");

  /** The state in which the previous process left the directory. */
  private enum Left {
    CLOSED,
    /** The directory was in use, and writes were fsynced before they were acknowledged. */
    FORCED,
    /** The directory was in use, and the last acknowledged writes may not have been fsynced. */
    UNFORCED
  }

  private record Mark(Left left, String boot, boolean isJournalApplied) {}

  private final AtomicFile file;
  private final String boot;
  private final boolean periodic;
  private boolean suspect;
  private boolean wasJournalApplied;

  private RunMark(AtomicFile file, String boot, boolean periodic) {
    this.file = file;
    this.boot = boot;
    this.periodic = periodic;
  }

  /**
   * Reads from the marker file whether the previous process shut down cleanly, and then records
   * that the directory is in use.
   *
   * @param periodic whether this process acknowledges writes before they are fsynced
   */
  public static RunMark begin(DataDirectory directory, boolean periodic) throws IOException {
    return begin(directory.path(), directory.hasMadeRanges(), boot(), periodic);
  }

  public static RunMark begin(Path folder, boolean holdsData, String boot, boolean periodic)
      throws IOException {
    RunMark mark = new RunMark(new AtomicFile(folder, FILE), boot, periodic);
    mark.suspect = holdsData && mark.mayHaveLost();
    mark.write(periodic ? Left.UNFORCED : Left.FORCED, false);
    return mark;
  }

  /**
   * Returns the kernel's id of the current boot, or an empty string on systems other than Linux.
   */
  private static String boot() {
    try {
      return Files.readString(BOOT, StandardCharsets.US_ASCII).strip();
    } catch (IOException e) {
      return "";
    }
  }

  /**
   * Returns whether acknowledged writes may have been lost. A missing or damaged marker file counts
   * as a possible loss.
   */
  private boolean mayHaveLost() throws IOException {
    Mark left = file.readOrOrphan(Mark.class).orElse(null);
    wasJournalApplied = left != null && left.isJournalApplied();
    return left == null
        || left.left() == Left.UNFORCED && (boot.isEmpty() || !left.boot().equals(boot));
  }

  /**
   * Returns whether a machine crash may have lost acknowledged writes and {@link #clear} has not
   * been called since.
   */
  public synchronized boolean isSuspect() {
    return suspect;
  }

  /**
   * Makes {@link #isSuspect} return false again. Call this once the local replicas are known to
   * have every write that their peers know of.
   */
  public synchronized void clear() throws IOException {
    if (suspect) {
      suspect = false;
      write(periodic ? Left.UNFORCED : Left.FORCED, false);
    }
  }

  /** Returns what the previous run passed to {@link #close}, or false if it crashed. */
  public boolean wasJournalApplied() {
    return wasJournalApplied;
  }

  /**
   * Records a clean shutdown, with all writes on disk.
   *
   * @param isJournalApplied whether the tables hold every acknowledged event of the journal
   */
  public synchronized void close(boolean isJournalApplied) throws IOException {
    write(Left.CLOSED, isJournalApplied);
  }

  /**
   * Writes the marker file. While {@link #isSuspect} is true, the file records a possible data
   * loss, so that a restart does not forget it.
   */
  private void write(Left left, boolean isJournalApplied) throws IOException {
    file.writeValue(
        suspect ? new Mark(Left.UNFORCED, "", false) : new Mark(left, boot, isJournalApplied));
  }
}
