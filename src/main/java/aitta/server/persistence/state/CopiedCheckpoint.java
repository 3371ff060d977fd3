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
 * Makes a checkpoint on another disk than the state's. RocksDB would copy all files in one call
 * that may take an hour and cannot be interrupted. So RocksDB only makes hard links in a folder
 * beside the state, and the files are copied from there.
 */
final class CopiedCheckpoint {
  private static final Logger LOG = LoggerFactory.getLogger(CopiedCheckpoint.class);
  private static final String PREFIX = "copying-";
  private static final int PIECE_BYTES = 1 << 20;

  private CopiedCheckpoint() {}

  /** Whether {@code target}, a folder to be made, is on another disk than the state. */
  static boolean isNeeded(Path state, Path target) {
    try {
      Path parent = target.toAbsolutePath().getParent();
      return !Files.getFileStore(state).equals(Files.getFileStore(parent));
    } catch (IOException e) {
      throw new StorageException("asking for the disk of " + target + ": " + e, e);
    }
  }

  /** Names a new folder for links, to be made by the caller. */
  static Path links(Path state) {
    return state.resolve(PREFIX + System.nanoTime());
  }

  /**
   * Makes a checkpoint.
   *
   * @param link makes a folder with links to the state's files
   * @param beforeEachPiece called for each MiB that is copied; ends the copy by throwing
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

  /** Exception for a failed copy. The JDK tells a full disk from a broken one by message only. */
  static StorageException failure(Path target, IOException e) {
    String message = "copying a checkpoint to " + target + ": " + e;
    return message.contains("No space left") || message.contains("quota exceeded")
        ? new DiskFullException(message, e)
        : new StorageException(message, e);
  }

  /** Deletes links left over from a crash. Nobody else may have the store open. */
  static void deleteLeftoverLinks(Path state) {
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(state, PREFIX + "*")) {
      folders.forEach(CopiedCheckpoint::delete);
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn("cannot look for left-over links in {}: {}", state, e.toString());
    }
  }

  /** Deletes links, not the state's files that they point to. */
  private static void delete(Path links) {
    try {
      for (Path file : filesIn(links)) {
        Files.deleteIfExists(file);
      }
      Files.deleteIfExists(links);
    } catch (NoSuchFileException e) {
      LOG.debug("{} was never made, or was deleted by a later start", links);
    } catch (IOException e) {
      LOG.warn("{} takes up space until the node starts again: {}", links, e.toString());
    }
  }

  private static List<Path> filesIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }
}
