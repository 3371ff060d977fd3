package aitta.server.support.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads a file with direct I/O where the file system supports it, so that the page cache cannot
 * hide damage on the disk. Not thread-safe.
 */
public final class UncachedFile implements ReadableFile {
  private static final int WINDOW = 256 << 10;

  /** All files share this buffer, because only a garbage collection would free a direct buffer. */
  private static final ByteBuffer ALIGNED =
      ByteBuffer.allocateDirect(2 * WINDOW).alignedSlice(WINDOW);

  private final FileChannel channel;
  private final ByteBuffer window = ByteBuffer.allocate(WINDOW);
  private long windowAt = -1;

  public UncachedFile(Path file) throws IOException {
    channel = open(file);
  }

  private static FileChannel open(Path file) throws IOException {
    try {
      // Naming this class in code would cause a compiler warning that cannot be suppressed.
      Object direct =
          Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
      boolean isAligned = WINDOW % Files.getFileStore(file).getBlockSize() == 0;
      return isAligned ? FileChannel.open(file, (OpenOption) direct) : FileChannel.open(file);
    } catch (IOException | ReflectiveOperationException | UnsupportedOperationException e) {
      return FileChannel.open(file);
    }
  }

  /** Returns {@code length} bytes from offset {@code at}, or fewer if the file ends first. */
  public byte[] read(long at, int length) throws IOException {
    byte[] bytes = new byte[length];
    return Arrays.copyOf(bytes, read(ByteBuffer.wrap(bytes), at));
  }

  @Override
  public int read(ByteBuffer to, long at) throws IOException {
    long next = at;
    while (to.hasRemaining()) {
      int offset = (int) (next % WINDOW);
      if (windowAt != next - offset) {
        synchronized (ALIGNED) {
          channel.read(ALIGNED.clear().limit(WINDOW), next - offset);
          window.clear().put(ALIGNED.flip()).flip();
        }
        windowAt = next - offset;
      }
      int length = Math.min(to.remaining(), window.limit() - offset);
      if (length <= 0) {
        break;
      }
      to.put(window.array(), offset, length);
      next += length;
    }
    return (int) (next - at);
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
