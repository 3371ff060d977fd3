package aitta.server.backup.format;

import aitta.core.model.ExplainedFailure;
import java.io.IOException;

/** Thrown when a backup is damaged or incomplete. The message names the file. */
public final class BackupDamagedException extends IOException implements ExplainedFailure {

  public BackupDamagedException(String message) {
    super(message);
  }

  public BackupDamagedException(String message, Throwable cause) {
    this(message);
    initCause(cause);
  }
}
