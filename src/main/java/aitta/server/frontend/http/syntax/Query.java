package aitta.server.frontend.http.syntax;

import aitta.api.text.DurationText;
import aitta.core.request.ConsistencyLevel;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.settings.HttpServerSettings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parsed query parameters of a request. An unknown, repeated or malformed parameter is refused
 * with an error that names it, because ignoring it could silently change what the client asked for.
 */
public final class Query {
  private static final Query NONE = new Query();
  private static final Pattern TIMEOUT = Pattern.compile("(?:^|&)timeout=(\\w+)");

  private final Map<String, String> values =
      new HashMap<>(); // one character per byte, see PercentText

  private Query() {}

  /**
   * Extracts the {@code timeout} parameter from a raw query string without validating the rest.
   * Returns {@code otherwise} if it is absent or malformed.
   */
  public static Duration timeoutIn(@Nullable String raw, Duration otherwise) {
    if (raw == null) {
      return otherwise;
    }
    Matcher asked = TIMEOUT.matcher(raw);
    Duration timeout = asked.find() ? DurationText.parse(asked.group(1)) : null;
    return timeout == null ? otherwise : timeout;
  }

  /**
   * Parses a query string.
   *
   * @param raw the undecoded query, or null if there is none
   * @param known the parameter names that the endpoint accepts
   */
  public static Query parse(@Nullable String raw, List<String> known) throws Refusal {
    if (raw == null || raw.isEmpty()) {
      return NONE;
    }
    Query query = new Query();
    for (String pair : raw.split("&")) {
      if (!pair.isEmpty()) {
        query.add(pair, known);
      }
    }
    return query;
  }

  private void add(String pair, List<String> known) throws Refusal {
    int equals = pair.indexOf('=');
    String name = PercentText.decodeForm(equals < 0 ? pair : pair.substring(0, equals));
    if (!known.contains(name)) {
      throw Refusal.invalid(
          "parameter '"
              + shown(name)
              + "' is unknown here; "
              + (known.isEmpty()
                  ? "this endpoint takes no parameters"
                  : "supported parameters: " + String.join(", ", known)));
    }
    if (values.containsKey(name)) {
      throw Refusal.invalid("parameter '" + name + "' is given twice; give it once");
    }
    values.put(name, equals < 0 ? "" : PercentText.decodeForm(pair.substring(equals + 1)));
  }

  /** Returns the value of a parameter with one character per byte, or null if it is absent. */
  public @Nullable String text(String name) {
    return values.get(name);
  }

  /** Returns the value of a required parameter, or refuses the request if it is absent. */
  public String required(String name) throws Refusal {
    String text = text(name);
    if (text == null) {
      throw Refusal.invalid("parameter '" + name + "' is missing");
    }
    return text;
  }

  public @Nullable ConsistencyLevel level(
      String name, int replicas, @Nullable ConsistencyLevel otherwise) throws Refusal {
    String text = text(name);
    if (text == null) {
      return otherwise;
    }
    return ConsistencyLevel.parse(text, replicas)
        .orElseThrow(
            () -> illFormed(name, text, "a number from 1 to " + replicas + ", one, quorum or all"));
  }

  public boolean flag(String name, boolean otherwise) throws Refusal {
    String text = choice(name, List.of("true", "false"));
    return text == null ? otherwise : text.equals("true");
  }

  public int number(String name, int least, int most, int otherwise) throws Refusal {
    String text = text(name);
    if (text == null) {
      return otherwise;
    }
    try {
      int number = Integer.parseInt(text);
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Fall through to the error below.
    }
    throw illFormed(name, text, "a number from " + least + " to " + most);
  }

  /** Returns whether the parameter is present. Any value other than {@code word} is refused. */
  public boolean word(String name, String word) throws Refusal {
    return choice(name, List.of(word)) != null;
  }

  /**
   * Returns the value of a parameter that must be one of {@code words}, or null if it is absent.
   */
  public @Nullable String choice(String name, List<String> words) throws Refusal {
    String text = text(name);
    if (text != null && !words.contains(text)) {
      throw illFormed(name, text, String.join(" or ", words));
    }
    return text;
  }

  /**
   * Returns the unquoted entity tag in a parameter, or null if it is absent. The client may omit
   * the quotes.
   */
  public @Nullable String etag(String name) throws Refusal {
    String text = text(name);
    if (text == null) {
      return null;
    }
    boolean quoted = text.length() > 2 && text.startsWith("\"") && text.endsWith("\"");
    String etag = quoted ? text.substring(1, text.length() - 1) : text;
    if (!etag.matches("[!#-~]+")) {
      throw illFormed(name, text, "the ETag of one version");
    }
    return etag;
  }

  public @Nullable Duration duration(
      String name, Duration least, Duration most, @Nullable Duration otherwise) throws Refusal {
    String text = text(name);
    if (text == null) {
      return otherwise;
    }
    Duration duration = DurationText.parse(text, least, most);
    if (duration == null) {
      String bounds = DurationText.format(least) + " to " + DurationText.format(most);
      throw illFormed(
          name, text, "a duration from " + bounds + ": a whole number with ms, s, m, h or d");
    }
    return duration;
  }

  /** Returns the {@code timeout} parameter, which counts from the arrival of the request. */
  public Duration timeout(Duration otherwise) throws Refusal {
    return Objects.requireNonNullElse(timeout(), otherwise);
  }

  public @Nullable Duration timeout() throws Refusal {
    return duration(
        "timeout", HttpServerSettings.MIN_TIMEOUT, HttpServerSettings.MAX_TIMEOUT, null);
  }

  private static Refusal illFormed(String name, String value, String right) {
    return Refusal.invalid(
        "parameter '" + name + "' is '" + shown(value) + "'; it must be " + right);
  }

  private static String shown(String decoded) {
    return Refusal.truncate(new String(PercentText.bytes(decoded), StandardCharsets.UTF_8));
  }
}
