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

/** Scores of sorted sets, which are doubles. */
public final class Score {
  /** Up to here integers have a double each, and are written as such. */
  private static final double INTEGERS = 1L << 52;

  /** Characters of a number. Any double fits. */
  private static final int MAX_LENGTH = 2000;

  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(?:[0-9]++(?:\\.[0-9]*+)?|\\.[0-9]++)(?:[eE][+-]?[0-9]++)?");

  private Score() {}

  public static double parse(byte[] text) {
    return parse(text, RedisError.NO_NUMBER);
  }

  /**
   * Reads a number, or an infinite one.
   *
   * @param error of anything else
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

  /** Score of a member. */
  public static double of(Field member) {
    return StoredSortedSet.scoreOf(member.value());
  }

  /** Replies with a score; null for none. */
  public static Reply reply(Double score) {
    return score == null ? Reply.NIL : out -> out.decimal(shown(score));
  }

  /** Writes a score as Redis does: the fewest digits that name it. */
  public static String shown(double score) {
    if (Double.isInfinite(score)) {
      return score > 0 ? "inf" : "-inf";
    }
    if (score == Math.rint(score) && Math.abs(score) < INTEGERS) {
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

  /** Java 17 writes some doubles with a digit too many. */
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
