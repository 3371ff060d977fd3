package aitta.server.persistence.state.table;

import java.util.Optional;
import java.util.Set;

/**
 * Thrown when data on disk is damaged or missing. No damaged data was returned.
 *
 * <p>From a read: {@link #tables()} has the table that was read; others are unaffected. From a
 * write or flush: compaction found damage, and RocksDB takes no more writes until the store is
 * opened again; {@link #tables()} has those that the damaged file may hold.
 *
 * <p>Either way, drop these tables ({@link aitta.server.persistence.state.StateStore#drop}) and
 * fill them again from other nodes. After a failed write also close and reopen the store, before or
 * after that.
 *
 * <p>From opening the store: the whole directory is unusable.
 */
public final class CorruptionException extends StorageException {
  private final String file;
  private final Set<TableId> tables;
  private final boolean stopsWrites;

  public CorruptionException(String message, String file, Set<TableId> tables, Throwable cause) {
    this(message, file, tables, false, cause);
  }

  public CorruptionException(
      String message, String file, Set<TableId> tables, boolean stopsWrites, Throwable cause) {
    super(message, cause);
    this.stopsWrites = stopsWrites;
    this.file = file;
    this.tables = Set.copyOf(tables);
  }

  /** Name of the damaged or missing file, if known. */
  public Optional<String> file() {
    return Optional.ofNullable(file);
  }

  /** Whether all writes fail until the store is opened again. */
  public boolean stopsWrites() {
    return stopsWrites;
  }

  /** Tables known to be affected; empty when the whole store is. */
  public Set<TableId> tables() {
    return tables;
  }
}
