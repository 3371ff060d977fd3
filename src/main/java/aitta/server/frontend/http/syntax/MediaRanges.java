package aitta.server.frontend.http.syntax;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Content negotiation: computes the quality value that an {@code Accept} header gives a media type.
 * RFC 9110, section 12.5.1.
 */
public final class MediaRanges {
  public static final String JSON = "application/json";

  /**
   * Matches one element of a comma-separated list. Commas inside quoted strings are not separators.
   */
  private static final Pattern ELEMENT =
      Pattern.compile("(?:[^,\"]++|\"(?:[^\"\\\\]++|\\\\.)*+\"?)++");

  private static final Pattern WEIGHT = Pattern.compile("; *+[qQ]=([^;]*+)");

  private MediaRanges() {}

  /**
   * Returns the media type that the client prefers, or null if it accepts neither. The first wins a
   * tie.
   */
  public static @Nullable String preferred(@Nullable String accept, String first, String second) {
    double ofFirst = weight(accept, first);
    double ofSecond = weight(accept, second);
    return ofFirst <= 0 && ofSecond <= 0 ? null : ofSecond > ofFirst ? second : first;
  }

  /** Returns whether the client accepts JSON. */
  public static boolean acceptsJson(@Nullable String accept) {
    return weight(accept, JSON) > 0;
  }

  /**
   * Returns the quality value of a media type, from 0 (not acceptable) to 1. The most specific
   * matching range decides.
   *
   * @param type a lower-case media type such as {@code application/json}
   */
  private static double weight(@Nullable String accept, String type) {
    if (accept == null) {
      return 1;
    }
    int closest = 0;
    double weight = 0;
    boolean someRange = false;
    for (Matcher element = ELEMENT.matcher(accept); element.find(); ) {
      String range = element.group().split(";", 2)[0].trim();
      int closeness = closeness(range, type);
      someRange |= range.indexOf('/') > 0;
      if (closeness > 0 && closeness >= closest) {
        double own = weightOf(element.group());
        weight = closeness > closest ? own : Math.max(weight, own);
        closest = closeness;
      }
    }
    return closest > 0 ? weight : someRange ? 0 : 1;
  }

  private static int closeness(String range, String type) {
    if (range.equalsIgnoreCase(type)) {
      return 3;
    }
    if (range.equalsIgnoreCase(type.substring(0, type.indexOf('/')) + "/*")) {
      return 2;
    }
    return range.equals("*/*") ? 1 : 0;
  }

  private static double weightOf(String element) {
    Matcher weight = WEIGHT.matcher(element);
    try {
      return weight.find() ? Double.parseDouble(weight.group(1)) : 1;
    } catch (NumberFormatException e) {
      return 1; // A malformed quality value is treated as the default, q=1.
    }
  }
}
