package aitta.server.frontend.http.object;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.quorum.Request;
import aitta.core.strong.DecimalText;
import aitta.server.frontend.http.response.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Rules for the values of fields, and for numbers that are added. */
final class FieldValues {
  /** Scores beyond decimal numbers, as sorted sets of Redis have them. */
  private static final Pattern EXTREME = Pattern.compile("-?(inf|\\d\\.\\d{1,17}E-?\\d{1,3})");

  /** Scores that increments can produce: a sum may be longer than each of its terms. */
  private static final Pattern SUM = Pattern.compile("-?\\d{1,60}(\\.\\d{1,38})?");

  private FieldValues() {}

  /** Whether a value is a score that an export can contain, and that an import must accept. */
  static boolean isExportedScore(Key key, byte[] value) {
    if (key.kind() != PartKind.RANKING) {
      return false;
    }
    String text = new String(value, StandardCharsets.US_ASCII);
    return EXTREME.matcher(text).matches() || SUM.matcher(text).matches();
  }

  /** Refuses a value that does not fit its kind of field. */
  static void check(Key key, byte[] value) throws Refusal {
    if (key.kind() == PartKind.SET && value.length > 0) {
      throw Refusal.invalid("a member of a set has no value: send an empty one, or use a map");
    }
    if (key.kind() == PartKind.RANKING) {
      checkNumber("the value of a member of a ranking", value);
    }
  }

  /**
   * Makes the content of an addition.
   *
   * @param what names the number in a refusal
   */
  static Request.Content addition(String what, byte[] number) throws Refusal {
    checkNumber(what, number);
    return new Request.Content(number, DecimalText.TYPE, "", 0);
  }

  static void checkNumber(String what, byte[] value) throws Refusal {
    if (value.length > DecimalText.MAX_LENGTH || DecimalText.parse(value) == null) {
      throw Refusal.invalid(
          what
              + " must be a decimal number of up to "
              + DecimalText.MAX_LENGTH
              + " characters, such as 12, -3 or 0.25");
    }
  }
}
