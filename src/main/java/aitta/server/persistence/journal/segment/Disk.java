package aitta.server.persistence.journal.segment;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** File operations that the journal needs. Tests replace them with a failing disk. */
public interface Disk {
  /** Opens a file for reading. */
  Handle read(Path file) throws IOException;

  /** Opens a file for reading and writing; creates it if missing. */
  Handle write(Path file) throws IOException;

  void rename(Path from, Path to) throws IOException;

  /** Deletes a file; does nothing if it is missing. */
  void delete(Path file) throws IOException;

  /** Makes new, renamed and deleted names in {@code dir} survive a loss of power. */
  void forceDirectory(Path dir) throws IOException;

  long usableBytes(Path dir) throws IOException;

  /** Open file. */
  interface Handle extends Closeable {
    /**
     * Fills {@code to} from {@code at} on; returns the number of bytes read, less at the end of the
     * file.
     */
    int read(ByteBuffer to, long at) throws IOException;

    /** Writes all that remains in {@code from}. */
    void write(ByteBuffer from, long at) throws IOException;

    /** Forces data and size of the file to disk. */
    void force() throws IOException;

    void truncate(long bytes) throws IOException;

    long size() throws IOException;
  }
}
