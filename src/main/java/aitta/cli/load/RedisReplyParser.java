package aitta.cli.load;

import java.nio.charset.StandardCharsets;

/** Parses Redis replies to {@code GET} and {@code SET}, and maps them to HTTP status codes. */
final class RedisReplyParser extends ResponseParser {
  private static final int OK = 200;
  private static final int STORED = 204;
  private static final int NOTHING = 404;
  private static final int REFUSED = 503;

  private int before; // The number of replies to AUTH and SELECT that remain to be skipped.

  @Override
  void reset(int first) {
    super.reset(first);
    before = first;
  }

  @Override
  boolean parse() {
    int next = read();
    for (; next > 0 && before > 0; before--) {
      if (status == REFUSED) {
        throw new IllegalStateException("the node rejected AUTH or SELECT: " + line());
      }
      System.arraycopy(bytes, next, bytes, 0, end - next);
      end -= next;
      next = read();
    }
    if (next > 0 && next < end) {
      throw new IllegalStateException("received unexpected bytes after the Redis reply");
    }
    return next > 0;
  }

  /** Parses one reply. Returns the offset of the next reply, or 0 if this one is incomplete. */
  private int read() {
    int lineEnd = 0;
    while (lineEnd < end && bytes[lineEnd] != '\n') {
      lineEnd++;
    }
    if (lineEnd == end) {
      return 0;
    }
    int next = lineEnd + 1;
    bodyAt = next;
    bodyLength = 0;
    switch (bytes[0]) {
      case '+' -> status = STORED;
      case '-' -> status = REFUSED;
      case '$' -> {
        int length = length();
        status = length < 0 ? NOTHING : OK;
        bodyLength = Math.max(0, length);
        next += length < 0 ? 0 : length + 2;
      }
      default ->
          throw new IllegalStateException("the response is not a valid Redis reply to GET or SET");
    }
    return next <= end ? next : 0;
  }

  private String line() {
    String text = new String(bytes, 0, end, StandardCharsets.US_ASCII);
    return text.substring(0, text.indexOf('\n')).trim();
  }

  private int length() {
    try {
      int length = Integer.parseInt(line().substring(1));
      if (length <= MAX_BODY) {
        return length;
      }
    } catch (NumberFormatException e) {
      // Falls through to the exception below.
    }
    throw new IllegalStateException(
        "the Redis reply has an invalid or excessive value length: " + line().substring(1));
  }
}
