package aitta.server.persistence.journal.segment;

import java.io.IOException;
import java.nio.file.Path;

/** Failure of the journal. Messages are for operators and name the file or limit. */
public sealed class JournalException extends RuntimeException permits JournalCorruptException {
  public JournalException(String message) {
    super(message);
  }

  private JournalException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Exception for an operation that the disk has failed. */
  public static JournalException ofDisk(Path path, String doing, IOException cause) {
    return new JournalException(
        String.format(
            "%s %s failed: %s; check the disk, the journal tries again with the next write",
            doing, path, cause.getMessage()),
        cause);
  }

  /**
   * Exception for a failed write or fsync. The write is never visible in this process, but may be
   * found after a crash, as Pekko allows for every failed write. The JDK tells a full disk from a
   * broken one by message only.
   */
  public static JournalException ofWrite(Path dir, long neededBytes, IOException cause) {
    String text = String.valueOf(cause.getMessage());
    return text.contains("No space left") || text.contains("quota")
        ? noRoom(dir, neededBytes, cause)
        : ofDisk(dir, "writing to the journal in", cause);
  }

  /**
   * Exception for a write that needs another segment. Nothing of it is kept; the journal continues
   * by itself once there is room.
   */
  static JournalException noRoom(Path dir, long neededBytes, IOException cause) {
    return new JournalException(
        String.format(
            "no room in %s: the next segment needs %s bytes; free disk space there, or let a"
                + " checkpoint drop old segments",
            dir, neededBytes),
        cause);
  }
}
