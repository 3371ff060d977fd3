package aitta.server.cluster.membership.directory;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;

/**
 * File that contains its own inode number and time of birth. A copy of it has others, which reveals
 * a copied data directory.
 *
 * <p>Where Java cannot read the time of birth it reports the last change, so that is set to the
 * same time. Without inode numbers only the times are compared.
 */
final class DirectoryFingerprint {
  /** Tolerance in ms, as Java versions differ in the precision of the time of birth. */
  private static final long TOLERANCE_MILLIS = 2000;

  private final AtomicFile file;

  DirectoryFingerprint(Path folder) {
    this.file = new AtomicFile(folder, "birthmark");
  }

  /** Whether the file exists and its content matches itself. */
  boolean isTrue() throws IOException {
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

  /** Writes the file for the current folder. The inode survives its renaming. */
  void make() throws IOException {
    long[] born = new long[1];
    file.write(
        unfinished -> {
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
