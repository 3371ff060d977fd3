package aitta.cli.transfer;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** File helpers for the subcommands that can resume from a checkpoint. */
public final class Transfers {
  private Transfers() {}

  /**
   * Returns the default checkpoint path for a data file: the same path with {@code .checkpoint}
   * appended.
   */
  public static Path checkpointPath(Path file) {
    return file.resolveSibling(file.getFileName() + ".checkpoint");
  }

  /** Returns whether two paths name the same file, which need not exist. Null names no file. */
  public static boolean isSameFile(@Nullable Path one, @Nullable Path other) throws IOException {
    if (one == null || other == null) {
      return false;
    }
    return Files.exists(one) && Files.exists(other)
        ? Files.isSameFile(one, other)
        : one.toAbsolutePath().normalize().equals(other.toAbsolutePath().normalize());
  }

  /**
   * Replaces a file atomically, so that a crash leaves either the old content or the new content.
   */
  public static void replace(Path file, byte[] content) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    Files.write(fresh, content);
    try (FileChannel channel = FileChannel.open(fresh, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }
}
