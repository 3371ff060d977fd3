package aitta.server.cluster.membership.directory;

import aitta.core.model.ExplainedFailure;
import java.io.IOException;

/**
 * Thrown when a data directory cannot be used until an operator acts, because it belongs to another
 * node or cluster, or it is damaged. The message names the file and the remedy. The directory is
 * left unchanged.
 */
public final class DataDirectoryException extends IOException implements ExplainedFailure {

  public DataDirectoryException(String message) {
    super(message);
  }

  public DataDirectoryException(String message, Throwable cause) {
    super(message, cause);
  }
}
