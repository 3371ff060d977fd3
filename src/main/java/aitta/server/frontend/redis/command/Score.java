package aitta.server.frontend.redis.command;

import aitta.core.strong.Fields.Field;
import aitta.core.strong.StoredSortedSet;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses and formats the scores of sorted sets, which are doubles, as Redis does. */
public final class Score {
  /** Whole scores below this magnitude are exact as doubles and are formatted as integers. */
  private static final double MAX_EXACT_INTEGER = 1L << 52;

  /** The maximum length of a score's text, which is enough for any double. */
  private static final int MAX_LENGTH = 2000;

  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(?:[0-9]++(?:\\.[0-9]*+)?|\\.[0-9]++)(?:[eE][+-]?[0-9]++)?");

  private Score() {}

  public static double parse(byte[] text) {
    return parse(text, RedisError.NO_NUMBER);
  }

  /**
   * Parses a decimal number or an infinity such as {@code -inf}.
   *
   * @param error the error message for any other input, including NaN
   */
  public static double parse(byte[] text, String error) {
    String number = text.length > MAX_LENGTH ? "" : new String(text, StandardCharsets.ISO_8859_1);
    switch (number.toLowerCase(Locale.ROOT)) {
      case "inf", "+inf", "infinity", "+infinity" -> {
        return Double.POSITIVE_INFINITY;
      }
      case "-inf", "-infinity" -> {
        return Double.NEGATIVE_INFINITY;
      }
      default -> {
        double score = NUMBER.matcher(number).matches() ? Double.parseDouble(number) : Double.NaN;
        if (Double.isNaN(score) || Double.isInfinite(score)) {
          throw new RedisError(error);
        }
        return score;
      }
    }
  }

  /** Decodes the score of a stored sorted-set member. */
  public static double of(Field member) {
    return StoredSortedSet.scoreOf(member.value());
  }

  /** Returns the score as a reply, or the nil reply if the score is null. */
  public static Reply reply(@Nullable Double score) {
    return score == null ? Reply.NIL : out -> out.decimal(format(score));
  }

  /** Formats a score as Redis does, with the fewest digits that parse back to the same double. */
  public static String format(double score) {
    if (Double.isInfinite(score)) {
      return score > 0 ? "inf" : "-inf";
    }
    if (score == Math.rint(score) && Math.abs(score) < MAX_EXACT_INTEGER) {
      return score == 0 && 1 / score < 0 ? "-0" : Long.toString((long) score);
    }
    BigDecimal number = shortest(score);
    int digits = number.precision();
    int exponent = digits - number.scale() - 1;
    boolean isPlain =
        number.scale() <= 0
            ? Math.abs(exponent) < digits + 7
            : number.scale() < 7 || Math.abs(exponent) < 4;
    return isPlain ? number.toPlainString() : withExponent(number, exponent);
  }

  /**
   * Returns the shortest decimal form of the score. {@code Double.toString} can emit two digits
   * where one is enough, as in 4.9E-324 for 5e-324.
   */
  private static BigDecimal shortest(double score) {
    BigDecimal number = new BigDecimal(Double.toString(score)).stripTrailingZeros();
    if (number.precision() > 1) {
      MathContext fewer = new MathContext(number.precision() - 1, RoundingMode.HALF_EVEN);
      BigDecimal rounded = number.round(fewer).stripTrailingZeros();
      return rounded.doubleValue() == score ? rounded : number;
    }
    return number;
  }

  private static String withExponent(BigDecimal number, int exponent) {
    String digits = number.unscaledValue().abs().toString();
    return (number.signum() < 0 ? "-" : "")
        + digits.charAt(0)
        + (digits.length() > 1 ? "." + digits.substring(1) : "")
        + (exponent < 0 ? "e-" : "e+")
        + Math.abs(exponent);
  }
}
