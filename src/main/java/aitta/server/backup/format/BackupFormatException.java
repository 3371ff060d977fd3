package aitta.server.backup.format;

import aitta.core.model.ExplainedFailure;
import java.io.IOException;

/**
 * Thrown when a backup is intact, but only another version of Aitta can read it. A damaged backup
 * may be replaced or compacted; a backup that causes this exception must be left untouched.
 */
public final class BackupFormatException extends IOException implements ExplainedFailure {

  public BackupFormatException(String message) {
    super(message);
  }
}
