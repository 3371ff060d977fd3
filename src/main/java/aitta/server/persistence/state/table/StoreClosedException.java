package aitta.server.persistence.state.table;

/** Thrown when the store or scan was closed before or during the call. */
public final class StoreClosedException extends StorageException {
  public StoreClosedException(String message, Throwable cause) {
    super(message, cause);
  }
}
