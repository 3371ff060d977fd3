package aitta.server.persistence.state;

import aitta.server.persistence.state.directory.StoreDirectory;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Converts RocksDB errors to typed exceptions, so that callers can distinguish a full disk,
 * corruption and other failures.
 */
final class RocksErrors {
  private static final Pattern TABLE_FILE = Pattern.compile("[0-9]{6,}\\.(?:sst|blob)");
  private static final Pattern ANY_FILE =
      Pattern.compile("[0-9]{6,}\\.(?:sst|blob)|MANIFEST-[0-9]{6,}|CURRENT|OPTIONS-[0-9]{6,}");
  private static final Pattern MISSING =
      Pattern.compile("[0-9]{6,}\\.(?:sst|blob): No such file or directory");

  /** A disk or file system has failed to read a data file: EIO, ENODATA, EBADMSG or EUCLEAN. */
  private static final Pattern READ_ERROR =
      Pattern.compile(
          "While pread .*\\.(?:sst|blob): (?:Input/output error|I/O error"
              + "|No data available|Bad message|Structure needs cleaning)");

  /**
   * Status codes that RocksDB returns when a corrupt file looks like an incompatible version or
   * option.
   */
  private static final Set<Status.Code> UNREADABLE =
      Set.of(Status.Code.InvalidArgument, Status.Code.NotSupported, Status.Code.NotFound);

  interface Action {
    void run() throws RocksDBException;
  }

  private RocksErrors() {}

  /** Runs a read, and repeats it after a read error, which is damage only if it occurs again. */
  static <T> T withRetry(Compactor.Call<T> read) throws RocksDBException {
    try {
      return read.run();
    } catch (RocksDBException e) {
      if (!isReadError(e)) {
        throw e;
      }
      return read.run();
    }
  }

  /** Runs a read {@link #withRetry}, and returns false if a file {@link #isUnreadable}. */
  static boolean canRead(Action read) throws RocksDBException {
    try {
      withRetry(() -> {
        read.run();
        return true;
      });
      return true;
    } catch (RocksDBException e) {
      if (!isUnreadable(e)) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Returns the exception for a failed operation on an open store.
   *
   * @param doing describes the operation in the message, such as "reading a row of range-17-1"
   * @param tables the affected tables, if the error is corruption
   */
  static StorageException of(RocksDBException e, String doing, Set<TableId> tables) {
    String message = doing + ": " + e.getMessage();
    if (isDiskFull(e)) {
      return new DiskFullException(message, e);
    }
    if (isCorruption(e)) {
      return new CorruptionException(message, file(e), tables, e);
    }
    return new StorageException(message, e);
  }

  /** Returns the exception for a failure to open the store in {@code dir}. */
  static StorageException ofOpen(RocksDBException e, Path dir) {
    String found = String.valueOf(e.getMessage());
    if (found.contains(dir.resolve("LOCK").toString())) {
      return new StorageException(
          dir + " is open in another process, or already open in this one: " + found, e);
    }
    String message = "opening the state in " + dir + ": " + found;
    if (isDiskFull(e)) {
      return new DiskFullException(message, e);
    }
    if (isUnreadable(e) || found.contains("No such file or directory")) {
      return StoreDirectory.damaged(dir, file(e), found, e);
    }
    return new StorageException(message, e);
  }

  static boolean isReadError(@Nullable Throwable e) {
    return e instanceof RocksDBException
        && READ_ERROR.matcher(String.valueOf(e.getMessage())).find();
  }

  /** Returns whether the error means that a file is corrupt or missing, or has a bad sector. */
  static boolean isUnreadable(RocksDBException e) {
    return isCorruption(e) || isReadError(e) || UNREADABLE.contains(code(e));
  }

  /** Returns whether the error reports corrupt data or a missing data file. */
  static boolean isCorruption(RocksDBException e) {
    return code(e) == Status.Code.Corruption
        || MISSING.matcher(String.valueOf(e.getMessage())).find();
  }

  /**
   * Returns the file name in the error message, or null if there is none. SST and blob files take
   * precedence, because messages about them often mention the manifest too.
   */
  static @Nullable String file(RocksDBException e) {
    String message = String.valueOf(e.getMessage());
    Matcher table = TABLE_FILE.matcher(message);
    if (table.find()) {
      return table.group();
    }
    Matcher any = ANY_FILE.matcher(message);
    return any.find() ? any.group() : null;
  }

  private static boolean isDiskFull(RocksDBException e) {
    return e.getStatus() != null && e.getStatus().getSubCode() == Status.SubCode.NoSpace
        || String.valueOf(e.getMessage()).contains("No space left on device");
  }

  static Status.Code code(RocksDBException e) {
    return e.getStatus() == null ? Status.Code.Undefined : e.getStatus().getCode();
  }
}
