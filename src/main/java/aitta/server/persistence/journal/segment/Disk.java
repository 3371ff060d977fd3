package aitta.server.persistence.journal.segment;

import aitta.server.support.io.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** The file operations that the journal needs. Tests use this interface to inject disk failures. */
public interface Disk {
  /** Opens a file for reading. */
  Handle read(Path file) throws IOException;

  /** Opens a file for reading and writing; creates it if missing. */
  Handle write(Path file) throws IOException;

  void rename(Path from, Path to) throws IOException;

  /** Deletes a file; does nothing if it is missing. */
  void delete(Path file) throws IOException;

  /**
   * Fsyncs a directory, so that file creations, renames and deletions in it survive a power loss.
   */
  void forceDirectory(Path dir) throws IOException;

  long usableBytes(Path dir) throws IOException;

  /** An open file. */
  interface Handle extends ReadableFile {
    /** Writes all remaining bytes of {@code from}, starting at file offset {@code at}. */
    void write(ByteBuffer from, long at) throws IOException;

    /** Fsyncs the file's data and size. */
    void force() throws IOException;

    void truncate(long bytes) throws IOException;
  }
}
