package aitta.server.frontend.http.syntax;

import aitta.core.codec.Hashes;
import aitta.server.frontend.http.response.Refusal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/**
 * Encodes the row at which a listing's next page starts as an opaque pagination cursor. A checksum
 * detects corrupted cursors.
 */
public final class Cursor {
  private static final int FORMAT = 1;
  // A cursor starts with a format version (1 byte) and a CRC32C of the row name (4 bytes).
  private static final int HEAD = 5;

  private Cursor() {}

  /**
   * Encodes a row name as a cursor.
   *
   * @param row the row name, with one character per byte
   */
  public static String encode(String row) {
    byte[] name = row.getBytes(StandardCharsets.ISO_8859_1);
    ByteBuffer bytes = ByteBuffer.allocate(HEAD + name.length);
    bytes.put((byte) FORMAT).putInt(Hashes.crc32c(name)).put(name);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  /**
   * Decodes a cursor to its row name, and refuses one that is corrupted or outside the listing's
   * bounds.
   *
   * @param from the inclusive lower bound of the listing
   * @param to the upper bound of the listing, or an empty string if there is none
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
          "parameter 'cursor' belongs to a different listing; use it with the bucket"
              + " and prefix of the request that returned it");
    }
    return row;
  }

  /** Returns the error for a cursor that no page has returned. */
  public static Refusal damaged() {
    return Refusal.invalid(
        "parameter 'cursor' is malformed; pass the 'next' field of the previous page"
            + " unchanged");
  }
}
