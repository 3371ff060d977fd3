package aitta.cli.transfer;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Reads NDJSON one line at a time, so that an import can skip a malformed line and continue. */
final class LenientNdjsonReader implements ItemReader {
  private final InputStream in;
  private final SkippedRecords skipped;
  private final Deque<Item> items = new ArrayDeque<>(); // The unread items of the current line.

  LenientNdjsonReader(InputStream in, SkippedRecords skipped) {
    this.in = new BufferedInputStream(in);
    this.skipped = skipped;
  }

  @Override
  public @Nullable Item read() throws IOException {
    while (items.isEmpty()) {
      byte[] line = line();
      if (line == null) {
        return null;
      }
      try {
        ItemReader objects = new NdjsonReader(new ByteArrayInputStream(line));
        for (Item item = objects.read(); item != null; item = objects.read()) {
          items.add(item);
        }
      } catch (IOException e) {
        items.clear();
        skipped.save(line);
      }
    }
    return items.poll();
  }

  /** Returns the next line, always terminated by a newline, or null at the end of the input. */
  private byte @Nullable [] line() throws IOException {
    int b = in.read();
    if (b < 0) {
      return null;
    }
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (; b >= 0 && b != '\n'; b = in.read()) {
      line.write(b);
    }
    line.write('\n');
    return line.toByteArray();
  }
}
