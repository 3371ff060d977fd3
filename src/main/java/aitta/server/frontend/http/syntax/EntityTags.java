package aitta.server.frontend.http.syntax;

import aitta.server.frontend.http.response.Refusal;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code If-Match} or {@code If-None-Match}. RFC 9110, sections 8.8.3 and 13.1.
 *
 * @param any whether the value is {@code *}
 * @param strong the strong entity tags, without quotes
 * @param weak the weak entity tags, without quotes or the {@code W/} prefix
 */
public record EntityTags(boolean any, Set<String> strong, Set<String> weak) {
  /** Matches the next entity tag, which must be followed by a comma or the end of the input. */
  private static final Pattern TAG = Pattern.compile("\\G[ ,]*+(W/)?\"([^\" ]*+)\"(?= *+(?:,|$))");

  public EntityTags {
    strong = Set.copyOf(strong);
    weak = Set.copyOf(weak);
  }

  /**
   * Returns whether {@code etag} matches under weak comparison, which {@code If-None-Match} uses.
   */
  public boolean hasWeakly(@Nullable String etag) {
    return any || strong.contains(etag) || weak.contains(etag);
  }

  /** Returns whether {@code etag} matches under strong comparison, which {@code If-Match} uses. */
  public boolean hasStrongly(@Nullable String etag) {
    return any || strong.contains(etag);
  }

  /** All tags, weak and strong. */
  public Set<String> all() {
    Set<String> all = new LinkedHashSet<>(strong);
    all.addAll(weak);
    return all;
  }

  /**
   * Parses a header value.
   *
   * @param header the header's name, for the error message
   */
  public static EntityTags parse(String header, String value) throws Refusal {
    if (value.equals("*")) {
      return new EntityTags(true, Set.of(), Set.of());
    }
    Set<String> strong = new LinkedHashSet<>();
    Set<String> weak = new LinkedHashSet<>();
    int end = 0;
    for (Matcher tag = TAG.matcher(value); tag.find(); end = tag.end()) {
      (tag.group(1) == null ? strong : weak).add(tag.group(2));
    }
    boolean isWhole = value.substring(end).chars().allMatch(rest -> rest == ' ' || rest == ',');
    if (!isWhole || strong.isEmpty() && weak.isEmpty()) {
      throw Refusal.invalid(
          "header %s is '%s'; it must be * or entity tags in double quotes, separated by commas"
              .formatted(header, Refusal.truncate(value)));
    }
    return new EntityTags(false, strong, weak);
  }
}
