package aitta.server.backup.storage;

import aitta.server.support.config.BackupLocation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A folder that holds backup files and other folders. Files are written once, and are never renamed
 * or modified. A folder that does not exist is treated as empty, and is created with its first
 * file. {@link #toString} returns the folder's path or URL.
 *
 * <p>Implementations are thread-safe. Every method that can throw an {@link IOException} blocks,
 * possibly for minutes, so only the threads of backups may call it.
 */
public interface BackupStorage {
  /**
   * The contents of a folder.
   *
   * @param files the sorted names of the files
   * @param folders the sorted names of the subfolders, some of which may be empty
   */
  record Listing(List<String> files, List<String> folders) {}

  /**
   * The end of a file.
   *
   * @param fileBytes the length of the whole file
   */
  record Tail(long fileBytes, byte[] bytes) {}

  /** A file that is being written. Closing it before {@link #commit} discards it. */
  abstract class NewFile extends OutputStream {
    /**
     * Makes the file complete and, unless it is empty, durable. If this method throws, the complete
     * file may still come into existence, because only the response of a store may have been lost.
     */
    public abstract void commit() throws IOException;

    @Override
    public final void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public abstract void write(byte[] bytes, int offset, int length) throws IOException;
  }

  /**
   * Returns the storage at a location, without accessing it.
   *
   * @param scratch a local directory in which an upload to a bucket collects its current part
   */
  static BackupStorage at(BackupLocation location, Path scratch) {
    return switch (location) {
      case BackupLocation.Bucket bucket -> BucketStorage.at(bucket, scratch);
      case BackupLocation.Directory directory -> new DirectoryStorage(directory.path());
    };
  }

  /** Returns a subfolder, without accessing it. */
  BackupStorage folder(String name);

  /**
   * Returns this folder with requests that outlast an outage of an object store of one minute. Keep
   * the result, because it has its own client.
   */
  default BackupStorage withLongRetries() {
    return this;
  }

  Listing list() throws IOException;

  /**
   * Opens a file for reading. The stream may stay unused for any length of time.
   *
   * @throws java.nio.file.NoSuchFileException if the file does not exist
   */
  InputStream read(String name) throws IOException;

  /**
   * Reads the last {@code bytes} bytes of a file, or all of a shorter file.
   *
   * @throws java.nio.file.NoSuchFileException if the file does not exist
   */
  Tail tail(String name, int bytes) throws IOException;

  /** Starts to write a file. The name must not be that of a file with other contents. */
  NewFile create(String name) throws IOException;

  /** Deletes a file if it exists. */
  void delete(String name) throws IOException;

  /**
   * Returns whether a file is invisible until it is committed. Otherwise a reader can see the
   * beginning of a file that is being written, or whose writer has crashed.
   */
  boolean hidesUnfinishedFiles();

  /**
   * Frees the space of invisible files below this folder that their writers have abandoned. Call
   * this method regularly. It accesses the storage only if there can be such files.
   *
   * @param owner the name of the folders into which only this process writes
   */
  void discardAbandonedFiles(String owner) throws IOException;

  /** Returns this folder's path in the file system, or empty if the folder is in a bucket. */
  Optional<Path> directory();

  /** Returns the path or URL of a file in this folder, for messages. */
  default String describe(String name) {
    return this + "/" + name;
  }
}
