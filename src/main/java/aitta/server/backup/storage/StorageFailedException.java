package aitta.server.backup.storage;

import aitta.core.model.ExplainedFailure;
import java.io.IOException;

/**
 * Thrown when an object store cannot be reached or refuses a request. It says nothing about the
 * state of the stored files, so it must never be treated as damage.
 */
public final class StorageFailedException extends IOException implements ExplainedFailure {

  public StorageFailedException(String message) {
    super(message);
  }
}
