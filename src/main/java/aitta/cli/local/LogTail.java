package aitta.cli.local;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the last lines of a file of any size. */
final class LogTail {
  private static final int MAX_BYTES = 16 * 1024;

  private LogTail() {}

  /** Returns up to {@code count} last lines of a file, reading at most 16 KiB. */
  static List<String> of(Path file, int count) throws IOException {
    try (SeekableByteChannel channel = Files.newByteChannel(file)) {
      long skipped = Math.max(0, channel.size() - MAX_BYTES);
      channel.position(skipped);
      ByteBuffer buffer = ByteBuffer.allocate(MAX_BYTES);
      while (buffer.hasRemaining() && channel.read(buffer) >= 0) {
        // A read may return less than was asked for.
      }
      String text = new String(buffer.array(), 0, buffer.position(), StandardCharsets.UTF_8);
      // The first line may be incomplete.
      List<String> lines = text.lines().skip(skipped > 0 ? 1 : 0).toList();
      return lines.subList(Math.max(0, lines.size() - count), lines.size());
    }
  }
}
