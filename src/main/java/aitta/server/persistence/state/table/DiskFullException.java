package aitta.server.persistence.state.table;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the disk is full. The rejected write was not applied. Reads still work, and writes
 * succeed again a few seconds after space is freed.
 */
public final class DiskFullException extends StorageException {
  public DiskFullException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
