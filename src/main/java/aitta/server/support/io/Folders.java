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

/** Operations on directories that the JDK does not offer as a single call. */
public final class Folders {
  private static final Set<PosixFilePermission> OWNER =
      PosixFilePermissions.fromString("rwx------");
  private static final int STICKY = 01000;

  private Folders() {}

  /**
   * Fsyncs a file or directory. Fsyncing a directory makes the creation and renaming of its files
   * durable.
   */
  public static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /**
   * Creates a directory that only the current user can access, along with any missing parents. Does
   * nothing if the directory exists.
   */
  public static void create(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(folder.toAbsolutePath().getParent());
      Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(OWNER));
    }
  }

  /**
   * Restricts an existing directory so that only its owner can access it.
   *
   * @return false if the permissions were left unchanged because the directory belongs to another
   *     user or is a shared one such as {@code /tmp}
   */
  public static boolean restrictToOwner(Path folder) throws IOException {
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

  /** Deletes a directory recursively, if it exists. */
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
