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

/**
 * Holds a lock on a directory, using a lock file. The kernel releases the lock when the process
 * dies.
 */
public final class DirectoryLock implements Closeable {
  private final FileChannel channel;

  private DirectoryLock(FileChannel channel) {
    this.channel = channel;
  }

  /**
   * Locks a file, creating it if necessary, and writes this process's id into it.
   *
   * @param refusal creates the exception to throw if the lock is already held, given a description
   *     of the holder
   */
  public static <E extends Exception> DirectoryLock acquire(Path file, Function<String, E> refusal)
      throws IOException, E {
    return acquire(file, false, refusal);
  }

  /** Takes a lock that other readers can share, on an existing file that is not changed. */
  public static <E extends Exception> DirectoryLock share(Path file, Function<String, E> refusal)
      throws IOException, E {
    return acquire(file, true, refusal);
  }

  private static <E extends Exception> DirectoryLock acquire(
      Path file, boolean shared, Function<String, E> refusal) throws IOException, E {
    FileChannel channel =
        shared
            ? FileChannel.open(file)
            : FileChannel.open(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
    boolean isMine = false;
    try {
      if (!tryLock(channel, shared)) {
        String holder = Files.readString(file).strip();
        throw refusal.apply(holder.isEmpty() ? "another process" : holder);
      }
      if (!shared) {
        // Pad the process id to a fixed length. It then overwrites the previous holder's id without
        // growing the file, which works even on a full disk.
        String me = "process %-20d".formatted(ProcessHandle.current().pid());
        channel.write(ByteBuffer.wrap(me.getBytes(StandardCharsets.US_ASCII)), 0);
      }
      isMine = true;
      return new DirectoryLock(channel);
    } finally {
      if (!isMine) {
        channel.close();
      }
    }
  }

  private static boolean tryLock(FileChannel channel, boolean shared) throws IOException {
    try {
      return channel.tryLock(0, Long.MAX_VALUE, shared) != null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
