package aitta.server.store.backup.format;

import aitta.core.model.ExplainedFailure;
import java.io.IOException;

/**
 * Thrown when a backup is intact but only another version of Aitta can read it. Unlike a damaged
 * backup, such a backup must never be replaced or compacted.
 */
public final class BackupFormatException extends IOException implements ExplainedFailure {

  BackupFormatException(String message) {
    super(message);
  }
}
