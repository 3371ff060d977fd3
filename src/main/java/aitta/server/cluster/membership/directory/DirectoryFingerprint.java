package aitta.server.cluster.membership.directory;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;

/**
 * A file that detects whether the data directory was copied. The file contains its own inode number
 * and creation time, which a copy of the file no longer matches. A snapshot of the whole volume
 * keeps both, so the fingerprint of such a copy has to be erased.
 *
 * <p>On some platforms, Java reports the modification time in place of the creation time, so the
 * modification time is set to the creation time. On file systems without inode numbers, only the
 * times are compared.
 */
final class DirectoryFingerprint {
  static final String FILE = "birthmark";

  /**
   * The allowed difference between creation times. Java versions report them with different
   * precision.
   */
  private static final long TOLERANCE_MILLIS = 2000;

  private final AtomicFile file;

  DirectoryFingerprint(Path folder) {
    this.file = new AtomicFile(folder, FILE);
  }

  /**
   * Returns whether the file exists and its content matches its actual inode number and creation
   * time.
   */
  boolean matches() throws IOException {
    byte[] content = file.read().orElse(null);
    if (content == null) {
      return false;
    }
    Input in = new Input(content);
    long inode = in.getLong();
    long born = in.getLong();
    return inode == inode(file.path())
        && Math.abs(born - bornMillis(file.path())) <= TOLERANCE_MILLIS;
  }

  /** Makes the directory count as a copy. This works on a full disk too. */
  void erase() throws IOException {
    file.delete();
  }

  /** Writes the fingerprint. The temporary file keeps its inode number when it is renamed. */
  void make() throws IOException {
    long[] born = new long[1];
    file.write(unfinished -> {
      born[0] = bornMillis(unfinished);
      return new Output(16).putLong(inode(unfinished)).putLong(born[0]).toBytes();
    });
    Files.setLastModifiedTime(file.path(), FileTime.fromMillis(born[0]));
  }

  private static long inode(Path path) throws IOException {
    if (!Files.getFileStore(path).supportsFileAttributeView("unix")) {
      return 0;
    }
    return ((Number) Files.getAttribute(path, "unix:ino")).longValue();
  }

  private static long bornMillis(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).creationTime().toMillis();
  }
}
