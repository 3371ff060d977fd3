package aitta.server.frontend.connection;

import java.nio.charset.StandardCharsets;
import org.apache.pekko.util.ByteString;

/** What a connection can tell of a request without parsing it. */
final class FirstBytes {
  private static final byte[] DATA = " /v1/".getBytes(StandardCharsets.US_ASCII);

  private FirstBytes() {}

  /** Length of the head of a request for something under /v1/; 0 if the bytes begin with none. */
  static int headLengthOfData(ByteString bytes) {
    int at = endOfWord(bytes);
    for (int i = 0; i < DATA.length; i++, at++) {
      if (at >= bytes.size() || bytes.apply(at) != DATA[i]) {
        return 0;
      }
    }
    int ends = 0; // of lines, without anything between them
    for (; at < bytes.size() && ends < 2; at++) {
      byte one = bytes.apply(at);
      ends = one == '\n' ? ends + 1 : one == '\r' ? ends : 0;
    }
    return ends == 2 ? at : 0;
  }

  /**
   * Whether the first line is complete and has no space, as no request's and no TLS record's is.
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
