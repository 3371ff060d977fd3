package aitta.server.support.io;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;

/** What the JDK does not do with a folder in one call. */
public final class Folders {
  private static final Set<PosixFilePermission> OWNER =
      PosixFilePermissions.fromString("rwx------");
  private static final int STICKY = 01000;

  private Folders() {}

  /** Forces a folder to disk, which makes new and renamed files in it durable; or a file. */
  public static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /**
   * Creates a folder that this user alone may enter, and the folders above it, unless it exists.
   */
  public static void create(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(folder.toAbsolutePath().getParent());
      Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(OWNER));
    }
  }

  /**
   * Keeps all other users out of a folder that exists.
   *
   * @return whether they are out; not where the folder belongs to somebody else, or is one that
   *     many users share, such as {@code /tmp}
   */
  public static boolean close(Path folder) throws IOException {
    if (Files.getPosixFilePermissions(folder).equals(OWNER)) {
      return true;
    }
    if (((int) Files.getAttribute(folder, "unix:mode") & STICKY) != 0) {
      return false;
    }
    try {
      Files.setPosixFilePermissions(folder, OWNER);
      return true;
    } catch (FileSystemException e) {
      return false;
    }
  }

  /** Deletes a folder with all that is in it, if it exists. */
  public static void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
