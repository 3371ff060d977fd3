package aitta.server.frontend.connection;

import java.nio.charset.StandardCharsets;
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
    int ends = 0; // the number of consecutive line endings
    for (; at < bytes.size() && ends < 2; at++) {
      byte one = bytes.apply(at);
      ends = one == '\n' ? ends + 1 : one == '\r' ? ends : 0;
    }
    return ends == 2 ? at : 0;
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
