package aitta.server.persistence.state.table;

import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when data on disk is corrupt or missing. No corrupt data has been returned.
 *
 * <p>If a read throws it, {@link #tables()} contains the table that was read, and other tables are
 * unaffected. If a write or flush throws it, compaction has found corruption, and RocksDB rejects
 * writes until the store is reopened; {@link #tables()} contains the tables that may have rows in
 * the corrupt file.
 *
 * <p>In both cases, the store then records what is unreadable as {@link Holes}. A read that finds
 * no row in a hole throws this exception too.
 */
public final class CorruptionException extends StorageException {
  private final @Nullable String file;
  private final Set<TableId> tables;
  private final boolean stopsWrites;

  public CorruptionException(
      String message, @Nullable String file, Set<TableId> tables, @Nullable Throwable cause) {
    this(message, file, tables, false, cause);
  }

  public CorruptionException(
      String message,
      @Nullable String file,
      Set<TableId> tables,
      boolean stopsWrites,
      @Nullable Throwable cause) {
    super(message, cause);
    this.stopsWrites = stopsWrites;
    this.file = file;
    this.tables = Set.copyOf(tables);
  }

  /** Returns the name of the corrupt or missing file, if it is known. */
  public Optional<String> file() {
    return Optional.ofNullable(file);
  }

  /** Returns whether all writes will fail until the store is reopened. */
  public boolean stopsWrites() {
    return stopsWrites;
  }

  /** Returns the tables known to be affected, or an empty set if the whole store is affected. */
  public Set<TableId> tables() {
    return tables;
  }
}
