package aitta.core.strong;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses and formats the decimal numbers of counters and sorted sets, which are stored as ASCII
 * text.
 */
public final class DecimalText {
  /** The media type with which numbers are stored. */
  public static final String TYPE = "text/plain";

  /** Maximum length of a number that a client sends, in characters. */
  public static final int MAX_LENGTH = 40;

  /** Maximum length of a sum, which may be longer than its terms, in characters. */
  private static final int MAX_SUM = 512;

  private static final Pattern NUMBER = Pattern.compile("-?[0-9]++(?:\\.[0-9]++)?");

  private DecimalText() {}

  /**
   * Parses a decimal number: an optional minus sign, digits, and an optional fraction.
   *
   * @return null if the value has any other form
   */
  public static @Nullable BigDecimal parse(byte[] value) {
    String text = value.length > MAX_SUM ? "" : new String(value, StandardCharsets.US_ASCII);
    return NUMBER.matcher(text).matches() ? new BigDecimal(text) : null;
  }

  /** Formats a number without an exponent and without trailing zeros in its fraction. */
  public static byte[] format(BigDecimal number) {
    String text = number.signum() == 0 ? "0" : number.stripTrailingZeros().toPlainString();
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
