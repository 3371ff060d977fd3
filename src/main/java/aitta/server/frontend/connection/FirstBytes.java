package aitta.server.frontend.connection;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.apache.pekko.util.ByteString;

/** Cheap checks on the first bytes of an HTTP request, made without parsing it. */
final class FirstBytes {
  private static final byte[] DATA = " /v1/".getBytes(StandardCharsets.US_ASCII);

  private FirstBytes() {}

  /**
   * Returns the length of the request line and headers, if the bytes contain them in full and the
   * path is under /v1/. Otherwise returns 0.
   */
  static int headLengthOfData(ByteString bytes) {
    int at = endOfWord(bytes);
    for (int i = 0; i < DATA.length; i++, at++) {
      if (at >= bytes.size() || bytes.apply(at) != DATA[i]) {
        return 0;
      }
    }
    return headLength(bytes);
  }

  /**
   * Returns the number of bytes up to and including the first empty line, or 0 if there is none.
   */
  private static int headLength(ByteString bytes) {
    int at = bytes.indexOf((byte) '\n', 0);
    while (at >= 0) {
      do {
        at++;
      } while (at < bytes.size() && bytes.apply(at) == '\r');
      if (at < bytes.size() && bytes.apply(at) == '\n') {
        return at + 1;
      }
      at = bytes.indexOf((byte) '\n', at);
    }
    return 0;
  }

  /**
   * Returns whether the input is certain to be exactly one HTTP/1.1 request, after which the
   * connection stays open. Anything unusual, such as a chunked body, yields false.
   *
   * @param head the request line and headers, including the empty line after them
   * @param inputBytes the length of the input, which starts with {@code head}
   */
  static boolean isOneKeepAliveRequest(String head, int inputBytes) {
    String[] lines = head.toLowerCase(Locale.ROOT).split("\n");
    String bodyLength = null;
    for (String line : lines) {
      int colon = line.indexOf(':');
      String name = line.substring(0, Math.max(0, colon)).strip();
      String value = line.substring(colon + 1).strip();
      if (line.startsWith(" ")
          || line.startsWith("\t")
          || name.equals("transfer-encoding")
          || name.equals("expect")
          || name.equals("connection") && !value.equals("keep-alive")
          || name.equals("content-length") && bodyLength != null) {
        return false;
      }
      bodyLength = name.equals("content-length") ? value : bodyLength;
    }
    return lines[0].endsWith(" http/1.1\r")
        && Integer.toString(inputBytes - head.length())
            .equals(bodyLength == null ? "0" : bodyLength);
  }

  /**
   * Returns whether the first line is complete and contains no space. Such input is neither an HTTP
   * request nor a TLS record.
   */
  static boolean isOneWord(ByteString bytes) {
    int end = endOfWord(bytes);
    return end > 0 && end < bytes.size() && (bytes.apply(end) == '\r' || bytes.apply(end) == '\n');
  }

  private static int endOfWord(ByteString bytes) {
    int end = 0;
    while (end < bytes.size() && bytes.apply(end) > ' ') {
      end++;
    }
    return end;
  }
}
