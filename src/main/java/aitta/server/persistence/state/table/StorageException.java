package aitta.server.persistence.state.table;

import aitta.core.model.ExplainedFailure;

/**
 * Thrown when the state cannot be read or written. Subclasses are for causes after which something
 * must be done. Otherwise RocksDB retries by itself; if writes keep failing, open the store again.
 */
public sealed class StorageException extends RuntimeException implements ExplainedFailure
    permits CorruptionException, DiskFullException, StoreClosedException {

  public StorageException(String message, Throwable cause) {
    super(message, cause);
  }
}
