package aitta.cli.load;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Incrementally parses the responses of one connection, one response at a time. */
abstract class ResponseParser {
  static final int MAX_BODY = 32 * 1024 * 1024;

  byte[] bytes = new byte[4096];
  int end; // The number of valid bytes in the buffer.
  int status;
  int bodyAt;
  int bodyLength;

  /**
   * Prepares for the next response.
   *
   * @param before the number of replies to skip first, which belong to connection setup commands
   *     such as Redis's {@code AUTH}
   */
  void reset(int before) {
    end = 0;
    status = 0;
    bodyAt = 0;
    bodyLength = 0;
  }

  /**
   * Appends received bytes and continues parsing.
   *
   * @return whether the response is complete
   * @throws IllegalStateException if the response is malformed or unsupported
   */
  final boolean feed(ByteBuffer more) {
    int count = more.remaining();
    if (end + count > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(end + count, bytes.length * 2));
    }
    more.get(bytes, end, count);
    end += count;
    return parse();
  }

  /** Parses the bytes received so far, with the same result and exceptions as {@link #feed}. */
  abstract boolean parse();

  /** Returns the HTTP status of the response, or its equivalent for a Redis reply. */
  final int status() {
    return status;
  }

  /** Returns whether the server closes the connection after this response. */
  boolean closes() {
    return false;
  }

  /** Returns the internal buffer, in which the body starts at {@link #bodyOffset}. */
  final byte[] bytes() {
    return bytes;
  }

  final int bodyOffset() {
    return bodyAt;
  }

  final int bodyLength() {
    return bodyLength;
  }
}
