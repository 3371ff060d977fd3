package aitta.server.cluster.membership.directory;

import aitta.core.ring.Ring;
import aitta.server.support.io.Folders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists the subdirectories that hold the data from before this node was removed from its ring
 * ("orphaned" data), and tracks which subdirectories have been re-imported into the cluster.
 */
public final class OrphanedFolders {
  private static final String OFFERED = "offered";
  private static final String LIST = "not-offered";

  /**
   * The number of orphaned folders in each state.
   *
   * @param waiting folders whose re-import has not finished
   * @param left folders with data that could not be re-imported and may exist nowhere else
   * @param done folders that were re-imported completely, which an operator may delete
   */
  public record Count(int waiting, int left, int done) {
    public static final Count NONE = new Count(0, 0, 0);

    /** Returns the number of folders with data that may exist nowhere else. */
    public int kept() {
      return waiting + left;
    }
  }

  private OrphanedFolders() {}

  /** Returns the folders that still have to be re-imported, oldest first. */
  public static List<Path> open(Path directory) throws IOException {
    return all(directory).stream().filter(path -> !Files.exists(path.resolve(OFFERED))).toList();
  }

  /** Counts the orphaned folders in a data directory by their re-import state. */
  public static Count count(Path directory) throws IOException {
    int left = 0;
    int done = 0;
    List<Path> all = all(directory);
    for (Path folder : all) {
      if (Files.exists(folder.resolve(OFFERED))) {
        boolean some = Files.exists(list(folder));
        left += some ? 1 : 0;
        done += some ? 0 : 1;
      }
    }
    return new Count(all.size() - left - done, left, done);
  }

  /**
   * Returns the subfolder for data that could not be re-imported. It exists only if there is such
   * data.
   */
  public static Path list(Path folder) {
    return folder.resolve(LIST);
  }

  private static List<Path> all(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(path -> path.getFileName().toString().startsWith(OrphanedDataMover.PREFIX))
          .filter(path -> Files.isDirectory(path.resolve("state")))
          .sorted()
          .toList();
    }
  }

  /**
   * Returns the ring to which the node belonged when the data in {@code folder} was set aside, or
   * empty if it had no ring.
   *
   * @throws DataDirectoryException if the file is damaged or the folder is in another format
   */
  public static Optional<Ring> ring(Path folder) throws IOException {
    return new AtomicFile(folder, "ring").read(Ring.class);
  }

  /**
   * Marks a folder as re-imported, so that {@link #open} no longer lists it.
   *
   * @param how a note for the operator, which is stored in the folder
   */
  public static void close(Path folder, String how) throws IOException {
    if (Files.isDirectory(list(folder))) {
      Folders.force(list(folder));
      Folders.force(folder);
    }
    new AtomicFile(folder, OFFERED).write(how.getBytes(StandardCharsets.UTF_8));
  }
}
