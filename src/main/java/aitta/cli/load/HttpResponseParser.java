package aitta.cli.load;

import java.nio.charset.StandardCharsets;

/**
 * Parses the subset of HTTP/1.1 that a node's responses use: a status line, headers, and a body of
 * known length.
 */
final class HttpResponseParser extends ResponseParser {
  private static final byte[] LENGTH = "\r\ncontent-length:".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] CHUNKED =
      "\r\ntransfer-encoding:".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] CLOSE = "\r\nconnection: close".getBytes(StandardCharsets.US_ASCII);
  private static final int MAX_HEAD = 64 * 1024;

  private int scanned;
  private boolean closes;

  @Override
  void reset(int before) {
    super.reset(before);
    scanned = 0;
    closes = false;
  }

  @Override
  boolean parse() {
    if (bodyAt == 0 && !readHead()) { // bodyAt stays 0 until the headers are complete.
      return false;
    }
    if (end > bodyAt + bodyLength) {
      throw new IllegalStateException("received unexpected bytes after the HTTP response");
    }
    return end == bodyAt + bodyLength;
  }

  private boolean readHead() {
    for (; scanned + 3 < end; scanned++) {
      if (bytes[scanned] == '\r'
          && bytes[scanned + 1] == '\n'
          && bytes[scanned + 2] == '\r'
          && bytes[scanned + 3] == '\n') {
        bodyAt = scanned + 4;
        interpret();
        return true;
      }
    }
    if (end > MAX_HEAD) {
      throw new IllegalStateException("the HTTP response headers exceed 64 KiB");
    }
    return false;
  }

  private void interpret() {
    if (bodyAt < 15 || bytes[0] != 'H' || bytes[5] != '1' || bytes[8] != ' ') {
      throw new IllegalStateException("the response has no valid HTTP/1.1 status line");
    }
    status = digit(9) * 100 + digit(10) * 10 + digit(11);
    if (find(CHUNKED) >= 0) {
      throw new IllegalStateException("chunked HTTP responses are not supported");
    }
    closes = find(CLOSE) >= 0;
    int at = find(LENGTH);
    long length = 0;
    if (at >= 0) {
      for (at += LENGTH.length; bytes[at] != '\r'; at++) {
        if (bytes[at] != ' ') {
          length = length * 10 + digit(at);
        }
        if (length > MAX_BODY) {
          throw new IllegalStateException("the response body exceeds " + MAX_BODY + " bytes");
        }
      }
    }
    bodyLength = (int) length;
  }

  private int digit(int at) {
    int digit = bytes[at] - '0';
    if (digit < 0 || digit > 9) {
      throw new IllegalStateException("the HTTP status or Content-Length is not a number");
    }
    return digit;
  }

  /** Returns the offset of the header {@code line}, given in lower case, or -1 if it is absent. */
  private int find(byte[] line) {
    int last = bodyAt - line.length;
    for (int i = 8; i <= last; i++) {
      if (bytes[i] != '\r') {
        continue;
      }
      int j = 2;
      while (j < line.length && lower(bytes[i + j]) == line[j]) {
        j++;
      }
      if (j == line.length) {
        return i;
      }
    }
    return -1;
  }

  private static byte lower(byte b) {
    return b >= 'A' && b <= 'Z' ? (byte) (b + 32) : b;
  }

  @Override
  boolean closes() {
    return closes;
  }
}
