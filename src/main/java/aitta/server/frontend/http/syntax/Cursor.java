package aitta.server.frontend.http.syntax;

import aitta.core.codec.Hashes;
import aitta.server.frontend.http.response.Refusal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/**
 * Encodes the first row of a listing's next page as an opaque token. A checksum detects damaged
 * tokens.
 */
public final class Cursor {
  private static final int FORMAT = 1;
  private static final int HEAD = 5; // format, checksum

  private Cursor() {}

  /**
   * Makes a token.
   *
   * @param row one character per byte
   */
  public static String encode(String row) {
    byte[] name = row.getBytes(StandardCharsets.ISO_8859_1);
    ByteBuffer bytes = ByteBuffer.allocate(HEAD + name.length);
    bytes.put((byte) FORMAT).putInt(Hashes.crc32c(name)).put(name);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  /**
   * Reads the row of a token.
   *
   * @param from first row of the listing
   * @param to first row behind the listing
   */
  public static String decode(String text, String from, String to) throws Refusal {
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw damaged();
    }
    if (bytes.length < HEAD || bytes[0] != FORMAT) {
      throw damaged();
    }
    byte[] name = Arrays.copyOfRange(bytes, HEAD, bytes.length);
    if (ByteBuffer.wrap(bytes).getInt(1) != Hashes.crc32c(name)) {
      throw damaged();
    }
    String row = new String(name, StandardCharsets.ISO_8859_1);
    if (row.compareTo(from) < 0 || !to.isEmpty() && row.compareTo(to) > 0) {
      throw Refusal.invalid(
          "parameter 'cursor' is of another listing; give it with the prefix that it came from");
    }
    return row;
  }

  private static Refusal damaged() {
    return Refusal.invalid(
        "parameter 'cursor' is damaged; give it as the field next of a page had it");
  }
}
