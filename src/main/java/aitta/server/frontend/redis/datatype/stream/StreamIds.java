package aitta.server.frontend.redis.datatype.stream;

import aitta.core.strong.StreamId;
import aitta.server.frontend.redis.protocol.RedisError;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Reads ids of streams' entries as commands name them: {@code 1700000000000-0}. */
final class StreamIds {
  private static final String INVALID =
      "ERR Invalid stream ID specified as stream command argument";

  private StreamIds() {}

  /**
   * Reads an id.
   *
   * @param sequence that of an id with a time alone
   */
  static StreamId parse(byte[] text, long sequence) {
    String id = new String(text, StandardCharsets.ISO_8859_1);
    int dash = id.indexOf('-');
    return dash < 0
        ? new StreamId(number(id), sequence)
        : new StreamId(number(id.substring(0, dash)), number(id.substring(dash + 1)));
  }

  static boolean isId(byte[] text) {
    try {
      parse(text, 0);
      return true;
    } catch (RedisError e) {
      return false;
    }
  }

  /** Reads a number without a sign, up to 64 bits. */
  static long number(String text) {
    if (!text.matches("[0-9]{1,20}")) {
      throw new RedisError(INVALID);
    }
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw new RedisError(INVALID);
    }
  }

  /** Reads the begin of a range, which is in it: {@code -} is that of all, {@code (} excludes. */
  static StreamId start(byte[] text) {
    if (text.length > 1 && text[0] == '(') {
      StreamId excluded = parse(rest(text), 0);
      if (excluded.equals(StreamId.MAX)) {
        throw new RedisError("ERR invalid start ID for the interval");
      }
      return excluded.next();
    }
    return bound(text, 0);
  }

  /** Reads the end of a range, which is in it: {@code +} is that of all, {@code (} excludes. */
  static StreamId end(byte[] text) {
    if (text.length > 1 && text[0] == '(') {
      StreamId excluded = parse(rest(text), -1);
      if (excluded.equals(StreamId.ZERO)) {
        throw new RedisError("ERR invalid end ID for the interval");
      }
      return excluded.previous();
    }
    return bound(text, -1);
  }

  /** Reads an id, or {@code -} or {@code +} for the lowest or highest one. */
  static StreamId bound(byte[] text, long sequence) {
    if (text.length == 1 && (text[0] == '-' || text[0] == '+')) {
      return text[0] == '-' ? StreamId.ZERO : StreamId.MAX;
    }
    return parse(text, sequence);
  }

  private static byte[] rest(byte[] text) {
    return Arrays.copyOfRange(text, 1, text.length);
  }
}
