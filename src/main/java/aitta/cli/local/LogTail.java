package aitta.cli.local;

import java.io.IOException;
import java.nio.channels.Channels;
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
      byte[] bytes = Channels.newInputStream(channel).readNBytes(MAX_BYTES);
      String text = new String(bytes, StandardCharsets.UTF_8);
      // The first line may be incomplete.
      List<String> lines = text.lines().skip(skipped > 0 ? 1 : 0).toList();
      return lines.subList(Math.max(0, lines.size() - count), lines.size());
    }
  }
}
