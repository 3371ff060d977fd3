package aitta.server.persistence.state.table;

import aitta.core.model.ExplainedFailure;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the store cannot be read or written. Subclasses represent causes that the caller must
 * handle. For other causes, RocksDB retries automatically; if writes keep failing, reopen the
 * store.
 */
public sealed class StorageException extends RuntimeException implements ExplainedFailure
    permits CorruptionException, DiskFullException, StoreClosedException, TableDroppedException {

  public StorageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
