package aitta.server.frontend.redis.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An incremental parser for client commands: RESP arrays, and inline commands as typed into a
 * terminal. Its memory grows with the bytes received, never with a length that the client has
 * merely announced. Not thread-safe.
 */
public final class RespReader {
  /** Signals a protocol violation. The rest of the input cannot be parsed. */
  public static final class MalformedException extends Exception {

    private MalformedException(String message) {
      super(message, null, false, false);
    }
  }

  /** Signals that an oversized command was skipped. Parsing can continue with the next command. */
  public static final class TooLongException extends Exception {

    private TooLongException() {
      super("the command exceeds the size limit and was skipped", null, false, false);
    }
  }

  /** Heap bytes that an argument takes in addition to its content: array header and reference. */
  public static final int ARGUMENT_BYTES = 32;

  static final int MAX_ARGUMENTS = 1 << 20;
  static final int MAX_LINE = 64 << 10;

  /**
   * An oversized command of up to this many bytes is skipped, and a larger command is a protocol
   * violation. The value equals Redis's maximum value size.
   */
  private static final int MAX_SKIPPED = 512 << 20;

  private static final int SMALL = 1024;
  private static final int USUAL = 8 << 10;
  private static final int LARGE = 64 << 10;

  private int maxBytes;
  private boolean readsLonger;
  private byte[] buffer = new byte[SMALL];
  private int from;
  private int to;
  private int searched; // bytes already searched for a line ending
  private List<byte[]> arguments = List.of(); // the current command's arguments so far
  private int missing; // the number of arguments still expected
  private int length = -1; // the next argument's length; -1 until its header is complete
  private int argumentBytes;
  private boolean isSkipping; // whether the current command is being skipped
  private int skipped; // bytes skipped in the current argument
  private long totalSkipped; // bytes skipped in the current command

  /**
   * Creates a parser.
   *
   * @param maxBytes the maximum size of a command; a larger command counts as malformed
   */
  public RespReader(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Sets the size limit for the next command.
   *
   * @param reads what happens to a command above the limit: true to skip it, false to treat it as a
   *     protocol violation
   */
  public void limit(int bytes, boolean reads) {
    maxBytes = bytes;
    readsLonger = reads;
  }

  /**
   * Discards the partially received command and skips its remaining bytes. {@link #next} throws
   * {@link TooLongException} once the command is complete.
   *
   * @return false if no command is partially received, or if it is already being skipped
   */
  public boolean skipCommand() {
    boolean holds = missing > 0 && !isSkipping;
    isSkipping |= holds;
    if (holds) {
      arguments = List.of();
      argumentBytes = 0;
    }
    return holds;
  }

  /** Returns the number of bytes that the parser holds in memory. */
  public int bytes() {
    return buffer.length + argumentBytes;
  }

  /** Appends received bytes to the input buffer. */
  public void add(ByteBuffer more) {
    int size = to - from;
    int count = more.remaining();
    if (count > buffer.length - to) {
      int useful = length < 0 || isSkipping ? Integer.MAX_VALUE : length + LARGE;
      move(
          size + count <= buffer.length
              ? buffer.length
              : Math.max(size + count, Math.min(2 * buffer.length, useful)));
    }
    more.get(buffer, to, count);
    to += count;
  }

  /** Moves the unparsed bytes to the start of a buffer of {@code room} bytes. */
  private void move(int room) {
    byte[] moved = room == buffer.length ? buffer : new byte[room];
    System.arraycopy(buffer, from, moved, 0, to - from);
    buffer = moved;
    to -= from;
    from = 0;
  }

  /**
   * Returns the next command as its name followed by its arguments, or null if it is incomplete.
   */
  public @Nullable List<byte[]> next() throws MalformedException, TooLongException {
    try {
      return read();
    } finally {
      if (from == to) {
        from = 0;
        to = 0;
        buffer = buffer.length > USUAL ? new byte[SMALL] : buffer;
      } else if (buffer.length > 2 * LARGE && to - from < buffer.length / 4) {
        move(to - from);
      }
    }
  }

  private @Nullable List<byte[]> read() throws MalformedException, TooLongException {
    while (from < to) {
      if (missing == 0 && buffer[from] != '*') {
        String line = line("inline request");
        if (line == null) {
          return null;
        }
        List<byte[]> words = InlineCommand.words(line);
        if (words == null) {
          throw new MalformedException("unbalanced quotes in request");
        }
        if (!words.isEmpty()) {
          return words;
        }
      } else if (missing == 0) {
        String line = line("mbulk count string");
        if (line == null) {
          return null;
        }
        int most = readsLonger ? MAX_SKIPPED : MAX_ARGUMENTS;
        missing = Math.max(0, number(line, most, "multibulk length"));
        arguments = new ArrayList<>(Math.min(missing, 16));
        argumentBytes = 0;
        isSkipping = missing > MAX_ARGUMENTS;
        totalSkipped = 0;
      } else if (!readArgument()) {
        return null;
      } else if (missing == 0 && isSkipping) {
        isSkipping = false;
        throw new TooLongException();
      } else if (missing == 0) {
        List<byte[]> command = arguments;
        arguments = List.of();
        argumentBytes = 0;
        return command;
      }
    }
    return null;
  }

  private boolean readArgument() throws MalformedException {
    if (length < 0) {
      if (buffer[from] != '$') {
        throw new MalformedException("expected '$', got '" + printable(buffer[from]) + "'");
      }
      String line = line("bulk count string");
      if (line == null) {
        return false;
      }
      int room = maxBytes - argumentBytes;
      length = number(line, readsLonger ? MAX_SKIPPED : room, "bulk length");
      if (length < 0) {
        throw new MalformedException("invalid bulk length");
      }
      if (length > room) {
        skipCommand();
      }
    }
    if (isSkipping) {
      return skipArgument();
    }
    if (to - from < length + 2) {
      return false;
    }
    arguments.add(Arrays.copyOfRange(buffer, from, from + length));
    argumentBytes += length + ARGUMENT_BYTES;
    from += length + 2;
    length = -1;
    missing--;
    return true;
  }

  private boolean skipArgument() throws MalformedException {
    int count = Math.min(to - from, length + 2 - skipped);
    from += count;
    skipped += count;
    totalSkipped += count;
    if (totalSkipped > MAX_SKIPPED) {
      throw new MalformedException("command exceeds 512 MiB");
    }
    if (skipped < length + 2) {
      return false;
    }
    skipped = 0;
    length = -1;
    missing--;
    return true;
  }

  private static char printable(byte b) {
    return b > ' ' && b < 127 ? (char) b : '?';
  }

  /** Consumes a line and returns it without its line ending, or null if the line is incomplete. */
  private @Nullable String line(String what) throws MalformedException {
    int limit = Math.min(to, from + MAX_LINE);
    for (int i = from + searched; i < limit; i++) {
      if (buffer[i] == '\n') {
        int end = i > from && buffer[i - 1] == '\r' ? i - 1 : i;
        String line = new String(buffer, from, end - from, StandardCharsets.ISO_8859_1);
        from = i + 1;
        searched = 0;
        return line;
      }
    }
    if (limit < to) {
      throw new MalformedException("too big " + what);
    }
    searched = limit - from;
    return null;
  }

  /** Parses the length that follows the type character of a header line, such as {@code $5}. */
  private static int number(String line, int most, String what) throws MalformedException {
    try {
      int number = Integer.parseInt(line.substring(1));
      if (number <= most) {
        return number;
      }
    } catch (NumberFormatException e) {
      throw new MalformedException("invalid " + what);
    }
    throw new MalformedException("invalid " + what);
  }
}
