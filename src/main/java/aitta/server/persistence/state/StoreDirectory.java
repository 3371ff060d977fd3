package aitta.server.persistence.state;

import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.support.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Prepares the directory of a store for RocksDB. */
final class StoreDirectory {
  private StoreDirectory() {}

  /**
   * Creates the directory if necessary. Rejects a directory that has data files but no CURRENT
   * file, because RocksDB would treat it as new and delete the data files.
   *
   * @throws aitta.server.persistence.state.table.CorruptionException if there are data files but no
   *     CURRENT file
   * @throws StorageException if the directory cannot be created or read
   */
  static void prepare(Path directory) {
    try {
      Folders.create(directory);
      if (!Files.exists(directory.resolve("CURRENT"))) {
        Optional<String> table = anyTableFile(directory);
        if (table.isPresent()) {
          throw RocksErrors.damaged(
              directory, "CURRENT", "it is missing although " + table.get() + " exists", null);
        }
      }
    } catch (IOException e) {
      throw new StorageException("cannot create or read the directory " + directory + ": " + e, e);
    }
  }

  static DiskSpace space(Path directory, long reserveBytes) {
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
