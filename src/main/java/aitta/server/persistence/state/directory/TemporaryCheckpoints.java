package aitta.server.persistence.state.directory;

import aitta.server.support.io.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the checkpoints that a backup reads. Each is a subdirectory of the store with hard links
 * to the store's files, so it keeps those files on disk until it is deleted.
 */
public final class TemporaryCheckpoints {
  private static final Logger LOG = LoggerFactory.getLogger(TemporaryCheckpoints.class);
  private static final String PREFIX = "copying-";

  private TemporaryCheckpoints() {}

  /** Returns the path for a new checkpoint of the store in the directory {@code state}. */
  public static Path newPath(Path state) {
    return state.resolve(PREFIX + System.nanoTime());
  }

  /**
   * Deletes the checkpoints that a crash left behind. The caller must have exclusive access to the
   * store.
   */
  public static void deleteLeftovers(Path state) {
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(state, PREFIX + "*")) {
      folders.forEach(TemporaryCheckpoints::delete);
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn("Cannot list leftover checkpoint directories in {}: {}", state, e.toString());
    }
  }

  /** Deletes a checkpoint, and logs any failure. The store's own files are unaffected. */
  public static void delete(Path checkpoint) {
    try {
      Folders.delete(checkpoint);
    } catch (IOException | UncheckedIOException e) {
      LOG.warn(
          "Cannot delete {}; it uses disk space until the node restarts: {}",
          checkpoint,
          e.toString());
    }
  }
}
