package aitta.server.persistence.state.table;

import org.jspecify.annotations.Nullable;

/** Thrown when the store or scan was closed before or during the call. */
public final class StoreClosedException extends StorageException {
  public StoreClosedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
