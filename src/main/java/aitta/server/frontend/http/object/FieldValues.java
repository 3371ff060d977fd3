package aitta.server.frontend.http.object;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.request.Request;
import aitta.core.strong.DecimalText;
import aitta.server.frontend.http.response.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Validates the values of set and sorted set members, and the amounts of increments. */
final class FieldValues {
  /** Matches the infinite and exponent-notation scores that a Redis sorted set can hold. */
  private static final Pattern EXTREME = Pattern.compile("-?(inf|\\d\\.\\d{1,17}E-?\\d{1,3})");

  /**
   * Matches the scores that increments can produce, which may have more digits than a client may
   * send.
   */
  private static final Pattern SUM = Pattern.compile("-?\\d{1,60}(\\.\\d{1,38})?");

  private FieldValues() {}

  /**
   * Returns whether the value is a sorted set score that an export can contain. A batch must accept
   * every such score, even in a form that clients may not otherwise send, so that the export can be
   * imported.
   */
  static boolean isExportedScore(Key key, byte[] value) {
    if (key.kind() != PartKind.RANKING) {
      return false;
    }
    String text = new String(value, StandardCharsets.US_ASCII);
    return EXTREME.matcher(text).matches() || SUM.matcher(text).matches();
  }

  /**
   * Refuses a value that does not suit the type of the object: a set member has no value, and a
   * sorted set member needs a numeric score.
   */
  static void check(Key key, byte[] value) throws Refusal {
    if (key.kind() == PartKind.SET && value.length > 0) {
      throw Refusal.invalid("a set member cannot have a value; send an empty value, or use a map");
    }
    if (key.kind() == PartKind.RANKING) {
      checkNumber("the score of a sorted set (ranking) member", value);
    }
  }

  /**
   * Validates the amount of an increment and returns it as the content of a write.
   *
   * @param what describes the amount in the error message
   */
  static Request.Content increment(String what, byte[] number) throws Refusal {
    checkNumber(what, number);
    return new Request.Content(number, DecimalText.TYPE, "", 0);
  }

  static void checkNumber(String what, byte[] value) throws Refusal {
    if (value.length > DecimalText.MAX_LENGTH || DecimalText.parse(value) == null) {
      throw Refusal.invalid(
          "%s must be a decimal number of up to %s characters, such as 12, -3 or 0.25"
              .formatted(what, DecimalText.MAX_LENGTH));
    }
  }
}
