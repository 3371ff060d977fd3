package aitta.server.persistence.state;

import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.support.io.Folders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a RocksDB checkpoint on a different disk from the store. RocksDB would copy all files in
 * one call, which can take an hour and cannot be interrupted. Instead, RocksDB only creates hard
 * links in a subdirectory of the store, and this class copies the files from there.
 */
final class CopiedCheckpoint {
  private static final Logger LOG = LoggerFactory.getLogger(CopiedCheckpoint.class);
  private static final String PREFIX = "copying-";
  private static final int PIECE_BYTES = 1 << 20;

  private CopiedCheckpoint() {}

  /**
   * Returns whether the directory {@code target}, which does not exist yet, would be on a different
   * disk from the store.
   */
  static boolean isNeeded(Path state, Path target) {
    try {
      Path parent = target.toAbsolutePath().getParent();
      return !Files.getFileStore(state).equals(Files.getFileStore(parent));
    } catch (IOException e) {
      throw new StorageException("cannot determine the file system of " + target + ": " + e, e);
    }
  }

  /** Returns a fresh path for a directory of hard links. The caller creates the directory. */
  static Path links(Path state) {
    return state.resolve(PREFIX + System.nanoTime());
  }

  /**
   * Creates a checkpoint in {@code target}.
   *
   * @param link creates a directory with hard links to the store's files
   * @param beforeEachPiece called before each MiB is copied; it may throw to abort the copy
   */
  static void make(Path state, Path target, Consumer<Path> link, Runnable beforeEachPiece) {
    Path links = links(state);
    try {
      link.accept(links);
      copy(links, target, beforeEachPiece);
    } finally {
      delete(links);
    }
  }

  /** Copies the files into a new folder and forces them to disk. */
  private static void copy(Path links, Path target, Runnable beforeEachPiece) {
    try {
      Files.createDirectory(target);
      ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
      for (Path file : filesIn(links)) {
        copy(file, target.resolve(file.getFileName()), piece, beforeEachPiece);
      }
      Folders.force(target);
    } catch (IOException e) {
      throw failure(target, e);
    }
  }

  private static void copy(Path from, Path to, ByteBuffer piece, Runnable beforeEachPiece)
      throws IOException {
    try (FileChannel source = FileChannel.open(from, StandardOpenOption.READ);
        FileChannel copy =
            FileChannel.open(to, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      beforeEachPiece.run();
      while (source.read(piece.clear()) >= 0) {
        piece.flip();
        while (piece.hasRemaining()) {
          copy.write(piece);
        }
        beforeEachPiece.run();
      }
      copy.force(true);
    }
  }

  /**
   * Returns the exception for a failed copy. The JDK distinguishes a full disk from a broken one
   * only by the message text.
   */
  static StorageException failure(Path target, IOException e) {
    String message = "cannot copy a checkpoint to " + target + ": " + e;
    return message.contains("No space left") || message.contains("quota exceeded")
        ? new DiskFullException(message, e)
        : new StorageException(message, e);
  }

  /**
   * Deletes the hard links that a crash left behind. The caller must have exclusive access to the
   * store.
   */
  static void deleteLeftoverLinks(Path state) {
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(state, PREFIX + "*")) {
      folders.forEach(CopiedCheckpoint::delete);
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn("Cannot list leftover checkpoint directories in {}: {}", state, e.toString());
    }
  }

  /** Deletes a directory of hard links. The store's own files are unaffected. */
  private static void delete(Path links) {
    try {
      for (Path file : filesIn(links)) {
        Files.deleteIfExists(file);
      }
      Files.deleteIfExists(links);
    } catch (NoSuchFileException e) {
      LOG.debug("Temporary directory {} was never created or is already deleted", links);
    } catch (IOException e) {
      LOG.warn(
          "Cannot delete {}; it uses disk space until the node restarts: {}", links, e.toString());
    }
  }

  private static List<Path> filesIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }
}
