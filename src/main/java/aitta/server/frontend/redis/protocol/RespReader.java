package aitta.server.frontend.redis.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads commands from the bytes of a client: arrays of the Redis protocol (RESP), or lines of
 * words, as people type them. Memory grows with the bytes that have come, never with a length that
 * was only announced. For one thread.
 */
public final class RespReader {
  /** Bytes that are no command. Nothing behind them can be understood. */
  public static final class MalformedException extends Exception {

    private MalformedException(String message) {
      super(message, null, false, false);
    }
  }

  /** A command that was too long to be kept. It has been read to its end; others may follow. */
  public static final class TooLongException extends Exception {

    private TooLongException() {
      super("too long", null, false, false);
    }
  }

  /** Heap bytes that an argument takes in addition to its content: array header and reference. */
  public static final int ARGUMENT_BYTES = 32;

  static final int MAX_ARGUMENTS = 1 << 20;
  static final int MAX_LINE = 64 << 10;

  /**
   * Longest command that is read to its end without being kept, as long as Redis' longest value.
   */
  private static final int MAX_PASSED = 512 << 20;

  private static final int SMALL = 1024;
  private static final int USUAL = 8 << 10;
  private static final int LARGE = 64 << 10;

  private int maxBytes;
  private boolean readsLonger;
  private byte[] buffer = new byte[SMALL];
  private int from;
  private int to;
  private int searched; // bytes in which no line ends
  private List<byte[]> arguments = List.of(); // of the command that is being read
  private int missing; // number of its arguments that are still to come
  private int length = -1; // of the next one; -1 until its line is complete
  private int argumentBytes;
  private boolean passesOver; // whether nothing of the command is kept
  private int passed; // bytes of the next argument that were not kept
  private long allPassed; // bytes of the command that were not kept

  /**
   * @param maxBytes longest command, in bytes; a longer one is malformed
   */
  public RespReader(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Changes the limit for the next command.
   *
   * @param reads whether longer ones are read to their end
   */
  public void limit(int bytes, boolean reads) {
    maxBytes = bytes;
    readsLonger = reads;
  }

  /**
   * Keeps nothing of the command that is being read: {@link #next} fails once it is complete.
   *
   * @return false if there is none, or nothing of it was kept
   */
  public boolean passOver() {
    boolean holds = missing > 0 && !passesOver;
    passesOver |= holds;
    if (holds) {
      arguments = List.of();
      argumentBytes = 0;
    }
    return holds;
  }

  /** Bytes in memory. */
  public int bytes() {
    return buffer.length + argumentBytes;
  }

  /** Takes bytes that have come. */
  public void add(ByteBuffer more) {
    int size = to - from;
    int count = more.remaining();
    if (count > buffer.length - to) {
      int useful = length < 0 || passesOver ? Integer.MAX_VALUE : length + LARGE;
      move(
          size + count <= buffer.length
              ? buffer.length
              : Math.max(size + count, Math.min(2 * buffer.length, useful)));
    }
    more.get(buffer, to, count);
    to += count;
  }

  /** Moves what was not read to the start of a buffer of this length. */
  private void move(int room) {
    byte[] moved = room == buffer.length ? buffer : new byte[room];
    System.arraycopy(buffer, from, moved, 0, to - from);
    buffer = moved;
    to -= from;
    from = 0;
  }

  /** Returns the next command with its name and arguments; null if it is not complete. */
  public List<byte[]> next() throws MalformedException, TooLongException {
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

  private List<byte[]> read() throws MalformedException, TooLongException {
    while (from < to) {
      if (missing == 0 && buffer[from] != '*') {
        String line = line("inline request");
        if (line == null) {
          return null;
        }
        List<byte[]> words = TypedLine.words(line);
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
        int most = readsLonger ? MAX_PASSED : MAX_ARGUMENTS;
        missing = Math.max(0, number(line, most, "multibulk length"));
        arguments = new ArrayList<>(Math.min(missing, 16));
        argumentBytes = 0;
        passesOver = missing > MAX_ARGUMENTS;
        allPassed = 0;
      } else if (!readArgument()) {
        return null;
      } else if (missing == 0 && passesOver) {
        passesOver = false;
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
      length = number(line, readsLonger ? MAX_PASSED : room, "bulk length");
      if (length < 0) {
        throw new MalformedException("invalid bulk length");
      }
      if (length > room) {
        passOver();
      }
    }
    if (passesOver) {
      return passArgument();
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

  private boolean passArgument() throws MalformedException {
    int count = Math.min(to - from, length + 2 - passed);
    from += count;
    passed += count;
    allPassed += count;
    if (allPassed > MAX_PASSED) {
      throw new MalformedException("too long a command");
    }
    if (passed < length + 2) {
      return false;
    }
    passed = 0;
    length = -1;
    missing--;
    return true;
  }

  private static char printable(byte b) {
    return b > ' ' && b < 127 ? (char) b : '?';
  }

  /** Takes a line without its end; null if it is not complete. */
  private String line(String what) throws MalformedException {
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

  /** Reads the number behind the first character. */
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
