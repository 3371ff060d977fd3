package aitta.server.frontend.redis.datatype.stream;

import aitta.core.strong.StreamId;
import aitta.server.frontend.redis.protocol.RedisError;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Parses stream entry ids, such as {@code 1700000000000-0}, in command arguments. */
final class StreamIds {
  private static final String INVALID =
      "ERR Invalid stream ID specified as stream command argument";

  private StreamIds() {}

  /**
   * Parses an id of the form {@code <ms>-<sequence>} or {@code <ms>}.
   *
   * @param sequence the sequence number to use if the id omits it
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

  /** Parses an unsigned 64-bit number. */
  static long number(String text) {
    if (text.isEmpty() || text.length() > 20 || text.charAt(0) == '+') {
      throw new RedisError(INVALID);
    }
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw new RedisError(INVALID);
    }
  }

  /**
   * Parses the start of a range and returns it as an inclusive bound. {@code -} means the lowest
   * id, and the prefix {@code (} excludes the given id.
   */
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

  /**
   * Parses the end of a range and returns it as an inclusive bound. {@code +} means the highest id,
   * and the prefix {@code (} excludes the given id.
   */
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

  /** Parses an id, or {@code -} for the lowest id, or {@code +} for the highest. */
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
