package aitta.server.persistence.state.table;

/**
 * Thrown when the disk is full. Reads still work; writes work again a few seconds after there is
 * room. The refused write was not applied.
 */
public final class DiskFullException extends StorageException {
  public DiskFullException(String message, Throwable cause) {
    super(message, cause);
  }
}
