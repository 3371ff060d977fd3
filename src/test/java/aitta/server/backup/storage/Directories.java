package aitta.server.backup.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Turns paths into the storage that backups are read from. */
public final class Directories {
  private Directories() {}

  public static List<BackupStorage> of(Path... paths) {
    return Stream.of(paths).<BackupStorage>map(DirectoryStorage::new).toList();
  }
}
