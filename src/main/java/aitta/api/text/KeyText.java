package aitta.api.text;

import aitta.core.model.Key;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/** Percent-encoding of keys in JSON, paths and queries. */
public final class KeyText {
  private static final int MAX_LABEL_BYTES = 100;

  private KeyText() {}

  /**
   * Returns a name that a client has chosen in a form that is short and safe to display. Spaces,
   * percent signs and all bytes outside printable ASCII are percent-encoded. A name of more than
   * 100 bytes is cut off, and ends with {@code …} and a hash of the whole name.
   */
  public static String label(byte[] name) {
    StringBuilder text = new StringBuilder(Math.min(name.length, MAX_LABEL_BYTES));
    for (int i = 0; i < name.length && i < MAX_LABEL_BYTES; i++) {
      if (name[i] > ' ' && name[i] <= '~' && name[i] != '%') {
        text.append((char) name[i]);
      } else {
        text.append('%').append(HexFormat.of().withUpperCase().toHexDigits(name[i]));
      }
    }
    if (name.length > MAX_LABEL_BYTES) {
      text.append('…').append(Integer.toHexString(Arrays.hashCode(name)));
    }
    return text.toString();
  }

  /** Encodes every byte except {@code A-Za-z0-9-._~} as upper-case {@code %XX}. */
  public static String encode(byte[] key) {
    return Key.encoded(key);
  }

  /**
   * Decodes a percent-encoded key. Unencoded characters stand for their UTF-8 bytes.
   *
   * @throws IllegalArgumentException if a percent sign is not followed by two hexadecimal digits,
   *     or the text contains an unpaired surrogate
   */
  public static byte[] decode(String text) {
    byte[] utf8 = Key.utf8(text);
    if (text.indexOf('%') < 0) {
      return utf8;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(utf8.length);
    for (int i = 0; i < utf8.length; i++) {
      if (utf8[i] != '%') {
        bytes.write(utf8[i]);
        continue;
      }
      int high = i + 2 < utf8.length ? hex(utf8[i + 1]) : -1;
      int low = i + 2 < utf8.length ? hex(utf8[i + 2]) : -1;
      if (high < 0 || low < 0) {
        throw new IllegalArgumentException(
            "'"
                + new String(utf8, i, Math.min(3, utf8.length - i), StandardCharsets.UTF_8)
                + "' should be a % and two hexadecimal digits; a percent sign itself is %25");
      }
      bytes.write(high << 4 | low);
      i += 2;
    }
    return bytes.toByteArray();
  }

  private static int hex(byte c) {
    return c < 0 ? -1 : Character.digit(c, 16);
  }
}
