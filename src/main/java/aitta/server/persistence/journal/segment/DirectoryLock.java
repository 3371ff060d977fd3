package aitta.server.persistence.journal.segment;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Function;

/** Locks a directory for one user at a time. The kernel frees the lock when the process dies. */
public final class DirectoryLock implements Closeable {
  private final FileChannel channel;

  private DirectoryLock(FileChannel channel) {
    this.channel = channel;
  }

  /**
   * Locks a file, creating it if missing, and writes the holder's process id into it.
   *
   * @param refusal makes the exception to throw if the lock is taken, from the holder's name
   */
  public static <E extends Exception> DirectoryLock take(Path file, Function<String, E> refusal)
      throws IOException, E {
    FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
    boolean isMine = false;
    try {
      if (!tryLock(channel)) {
        String holder = Files.readString(file).strip();
        throw refusal.apply(holder.isEmpty() ? "another process" : holder);
      }
      // Fixed length: on a full disk, existing bytes can still be overwritten.
      String me = "process %-20d".formatted(ProcessHandle.current().pid());
      channel.write(ByteBuffer.wrap(me.getBytes(StandardCharsets.US_ASCII)), 0);
      isMine = true;
      return new DirectoryLock(channel);
    } finally {
      if (!isMine) {
        channel.close();
      }
    }
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
