package aitta.server.persistence.state.directory;

import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.support.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prepares the directory of a store for RocksDB. */
public final class StoreDirectory {
  private static final String REMEDY =
      ". Restore the file if you can; otherwise move the directory away and"
          + " restart. The node then starts empty and copies its data from the other replicas";

  private StoreDirectory() {}

  /**
   * Refuses a path under which RocksDB would look for other files than Java does, and would
   * therefore take an intact store for a damaged one. RocksDB receives paths in JNI's modified
   * UTF-8, which equals UTF-8 only up to U+FFFF, and equals other encodings only in ASCII.
   *
   * @throws StorageException if the path has any other character
   */
  public static void requireSupportedPath(String path) {
    boolean isUtf8 = System.getProperty("sun.jnu.encoding", "UTF-8").equals("UTF-8");
    int last = isUtf8 ? 0xffff : 0x7f;
    OptionalInt unsupported = path.codePoints().filter(character -> character > last).findFirst();
    if (unsupported.isPresent()) {
      throw new StorageException(
          ("RocksDB cannot use the path %s because of the character U+%04X. Rename or move the"
                  + " directory, so that its path has only ASCII characters")
              .formatted(path, unsupported.getAsInt()),
          null);
    }
  }

  /**
   * Creates the directory if necessary. Rejects a directory that has data files but no CURRENT
   * file, because RocksDB would treat it as new and delete the data files.
   *
   * @throws CorruptionException if there are data files but no CURRENT file
   * @throws StorageException if the directory cannot be created or read
   */
  public static void prepare(Path directory) {
    try {
      Folders.create(directory);
      if (!Files.exists(directory.resolve("CURRENT"))) {
        Optional<String> table = anyTableFile(directory);
        if (table.isPresent()) {
          throw damaged(
              directory, "CURRENT", "it is missing although " + table.get() + " exists", null);
        }
      }
    } catch (IOException e) {
      throw new StorageException("cannot create or read the directory " + directory + ": " + e, e);
    }
  }

  /** Returns the exception for a store that cannot be opened, with advice for the operator. */
  public static CorruptionException damaged(
      Path dir, @Nullable String file, String found, @Nullable Throwable cause) {
    String what = file == null ? "a file" : "the file " + file;
    return new CorruptionException(
        "the state in " + dir + " is damaged: " + what + ": " + found + REMEDY,
        file,
        Set.of(),
        cause);
  }

  public static DiskSpace space(Path directory, long reserveBytes) {
    try {
      var disk = Files.getFileStore(directory);
      return new DiskSpace(disk.getUsableSpace(), disk.getTotalSpace(), reserveBytes);
    } catch (IOException e) {
      throw new StorageException("cannot read the free disk space of " + directory + ": " + e, e);
    }
  }

  private static Optional<String> anyTableFile(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".sst") || name.endsWith(".blob"))
          .findAny();
    }
  }
}
