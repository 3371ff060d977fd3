package aitta.server.persistence.journal.segment;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a journal operation fails. The message is meant for operators and names the file or
 * limit involved.
 */
public sealed class JournalException extends RuntimeException permits JournalCorruptException {
  public JournalException(String message) {
    super(message);
  }

  private JournalException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Returns the exception for a failed disk operation. */
  public static JournalException ofDisk(Path path, String doing, IOException cause) {
    return new JournalException(
        String.format(
            "%s %s failed: %s; check the disk. The journal retries on the next write",
            doing, path, cause.getMessage()),
        cause);
  }

  /**
   * Returns the exception for a failed write or fsync. The write never becomes visible in this
   * process but may reappear after a crash, which Pekko allows for any failed write. The JDK
   * distinguishes a full disk from a broken one only by the message text.
   */
  public static JournalException ofWrite(Path dir, long neededBytes, IOException cause) {
    String text = String.valueOf(cause.getMessage());
    return text.contains("No space left") || text.contains("quota")
        ? noRoom(dir, neededBytes, cause)
        : ofDisk(dir, "writing to the journal in", cause);
  }

  /**
   * Returns the exception for a write that needs a new segment when the disk is full. No part of
   * the write is kept, and the journal resumes automatically once space is available.
   */
  static JournalException noRoom(Path dir, long neededBytes, @Nullable IOException cause) {
    return new JournalException(
        String.format(
            "no room in %s: the next journal segment needs %s bytes; free disk space, or wait for"
                + " a checkpoint to delete old segments",
            dir, neededBytes),
        cause);
  }
}
