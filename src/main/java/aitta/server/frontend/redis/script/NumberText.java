package aitta.server.frontend.redis.script;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaInteger;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;

/**
 * Parses and formats numbers as the C library does, so that scripts get the same results as in
 * Redis.
 */
final class NumberText {
  private static final int DIGITS = 14; // Lua formats numbers with %.14g

  private static final Pattern NUMBER =
      Pattern.compile(
          "\\s*+(?<sign>[-+]?)(?:(?<decimal>(?:\\d++\\.?\\d*+|\\.\\d++)(?:e[-+]?\\d++)?)"
              + "|(?<hex>0x\\p{XDigit}++\\.?\\p{XDigit}*+)(?<power>p[-+]?\\d++)?"
              + "|(?<endless>inf(?:inity)?)|nan)\\s*+",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern INTEGER = Pattern.compile("\\s*+([-+]?)(\\p{Alnum}++)\\s*+");
  private static final double MAX_UNSIGNED = 0x1p64;

  private NumberText() {}

  /**
   * Parses an integer in the given base as C's {@code strtoul} does. Returns nil if the text is not
   * an integer.
   */
  static LuaValue parse(LuaString text, int base) {
    if (base < Character.MIN_RADIX || base > Character.MAX_RADIX) {
      throw new BadArgumentException(2, "base out of range");
    }
    Matcher found =
        INTEGER.matcher(
            new String(text.m_bytes, text.m_offset, text.m_length, StandardCharsets.ISO_8859_1));
    if (!found.matches()) {
      return LuaValue.NIL;
    }
    String digits = base == 16 ? found.group(2).replaceFirst("^0[xX](?=.)", "") : found.group(2);
    if (digits.chars().anyMatch(c -> Character.digit(c, base) < 0)) {
      return LuaValue.NIL;
    }
    try {
      long value = Long.parseUnsignedLong(digits, base);
      return LuaValue.valueOf(
          StructFunctions.unsigned(found.group(1).equals("-") ? -value : value));
    } catch (NumberFormatException overflow) {
      return LuaValue.valueOf(MAX_UNSIGNED);
    }
  }

  /**
   * Converts a value to a number as Lua's {@code tonumber} does, parsing strings like C's {@code
   * strtod}. Returns nil if the value is not numeric.
   */
  static LuaValue parse(LuaValue value) {
    if (!(value instanceof LuaString text)) {
      return value.tonumber();
    }
    ScriptExecution.current().meter().poll(text.m_length);
    Matcher found =
        NUMBER.matcher(
            new String(text.m_bytes, text.m_offset, text.m_length, StandardCharsets.ISO_8859_1));
    if (!found.matches()) {
      return LuaValue.NIL;
    }
    String digits =
        found.group("hex") == null
            ? found.group("decimal")
            : found.group("hex") + Objects.requireNonNullElse(found.group("power"), "p0");
    double size =
        digits != null
            ? Double.parseDouble(digits)
            : found.group("endless") != null ? Double.POSITIVE_INFINITY : Double.NaN;
    return LuaValue.valueOf(found.group("sign").equals("-") ? -size : size);
  }

  /** Formats a number as Lua's {@code tostring} does. */
  static LuaString of(LuaValue number) {
    return LuaValue.valueOf(
        number instanceof LuaInteger
            ? Integer.toString(number.toint())
            : general(number.todouble(), DIGITS));
  }

  /** Formats a number like C's {@code printf("%.<digits>g")}. */
  static String general(double number, int digits) {
    String special = special(number);
    if (special != null) {
      return special;
    }
    if (number == 0) {
      return 1 / number < 0 ? "-0" : "0";
    }
    BigDecimal rounded =
        new BigDecimal(number).round(new MathContext(digits, RoundingMode.HALF_EVEN));
    int exponent = rounded.precision() - rounded.scale() - 1;
    BigDecimal shortest = rounded.stripTrailingZeros();
    return exponent < -4 || exponent >= digits
        ? scientific(shortest, shortest.precision() - 1)
        : shortest.toPlainString();
  }

  /** Formats a number like C's {@code printf("%.<decimals>f")}. */
  static String fixed(double number, int decimals) {
    String special = special(number);
    String text =
        special != null
            ? special
            : new BigDecimal(number).setScale(decimals, RoundingMode.HALF_EVEN).toPlainString();
    return special == null && text.charAt(0) != '-' && Math.copySign(1, number) < 0
        ? "-" + text
        : text;
  }

  /** Formats a number like C's {@code printf("%.<decimals>e")}. */
  static String scientific(double number, int decimals) {
    String special = special(number);
    return special != null
        ? special
        : scientific(
            new BigDecimal(number).round(new MathContext(decimals + 1, RoundingMode.HALF_EVEN)),
            decimals);
  }

  private static String scientific(BigDecimal number, int decimals) {
    StringBuilder digits = new StringBuilder(number.unscaledValue().abs().toString());
    int exponent = number.signum() == 0 ? 0 : digits.length() - number.scale() - 1;
    while (digits.length() <= decimals) {
      digits.append('0');
    }
    if (decimals > 0) {
      digits.insert(1, '.');
    }
    String size = (exponent < 0 ? "-" : "+") + (Math.abs(exponent) < 10 ? "0" : "");
    return (number.signum() < 0 ? "-" : "") + digits + "e" + size + Math.abs(exponent);
  }

  private static @Nullable String special(double number) {
    return Double.isNaN(number)
        ? "nan"
        : Double.isInfinite(number) ? number > 0 ? "inf" : "-inf" : null;
  }
}
