package aitta.api.text;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses and formats durations as the API and the settings write them: an integer and a unit, such
 * as {@code 250ms} or {@code 7d}.
 */
public final class DurationText {
  private static final Pattern FORM = Pattern.compile("([0-9]{1,15})(ms|s|m|h|d)");

  /** The length of each unit in milliseconds, largest unit first. */
  private static final Map<String, Long> UNITS = new LinkedHashMap<>();

  static {
    UNITS.put("d", 86_400_000L);
    UNITS.put("h", 3_600_000L);
    UNITS.put("m", 60_000L);
    UNITS.put("s", 1_000L);
    UNITS.put("ms", 1L);
  }

  private DurationText() {}

  /**
   * Parses a duration.
   *
   * @return null if {@code text} is not a duration, or too long for a {@code long} of milliseconds
   */
  public static @Nullable Duration parse(String text) {
    Matcher matcher = FORM.matcher(text);
    if (!matcher.matches()) {
      return null;
    }
    long amount = Long.parseLong(matcher.group(1));
    long unit = Objects.requireNonNull(UNITS.get(matcher.group(2)));
    return amount > Long.MAX_VALUE / unit ? null : Duration.ofMillis(amount * unit);
  }

  /**
   * Parses a duration within bounds, both inclusive.
   *
   * @return null if {@code text} is not a duration, or out of bounds
   */
  public static @Nullable Duration parse(String text, Duration least, Duration most) {
    Duration duration = parse(text);
    boolean isWithin =
        duration != null && duration.compareTo(least) >= 0 && duration.compareTo(most) <= 0;
    return isWithin ? duration : null;
  }

  /**
   * Formats a duration in the largest unit that divides it evenly. Fractions of a millisecond are
   * dropped.
   */
  public static String format(Duration duration) {
    long millis = duration.toMillis();
    for (Map.Entry<String, Long> unit : UNITS.entrySet()) {
      if (millis != 0 && millis % unit.getValue() == 0) {
        return millis / unit.getValue() + unit.getKey();
      }
    }
    return "0ms";
  }
}
