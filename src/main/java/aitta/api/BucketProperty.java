package aitta.api;

import aitta.api.text.DurationText;
import aitta.core.request.ConsistencyLevel;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a bucket, in display order. This enum is the single definition of each
 * property's name, valid values and default; storage, peer messages, the HTTP API, the client and
 * the command line all derive from it.
 */
public enum BucketProperty {
  /** How many replicas a read waits for, as a {@link ConsistencyLevel}. */
  R(ConsistencyLevel.QUORUM, Form.LEVEL),
  /** How many replicas a write waits for, as a {@link ConsistencyLevel}. */
  W(ConsistencyLevel.QUORUM, Form.LEVEL),
  /** Whether quorums are strict: only owners of a key count, and fallback nodes do not. */
  STRICT(false, Form.FLAG),
  /** Whether concurrent versions are kept, or the newest one wins. */
  CONFLICTS("siblings", Form.oneOf("siblings", "latest")),
  /**
   * The default time to live for future writes, as a {@link Duration}; null if values do not expire
   * by default.
   */
  TTL(null, Form.TIME),
  /**
   * Whether the bucket is eventually consistent or strong (linearizable). This property can be
   * changed only while the bucket is empty.
   */
  CONSISTENCY("eventual", Form.oneOf("eventual", "strong")),
  /**
   * Whether all keys of a strong bucket are stored in one key range, so that any of them can be
   * combined in an atomic batch. This property can be changed only while the bucket is empty.
   */
  TOGETHER(false, Form.FLAG);

  public static final Duration MIN_TTL = Duration.ofSeconds(1);
  public static final Duration MAX_TTL = Duration.ofDays(3650);

  /**
   * The type of a property's values.
   *
   * @param json the Java classes that a JSON value may have
   * @param parse parses a value from text, given the replication factor; returns an empty result if
   *     the text is invalid
   * @param validValues describes the valid values for error messages; {@code %s} stands for the
   *     replication factor
   */
  private record Form(
      List<Class<?>> json, BiFunction<String, Integer, Optional<?>> parse, String validValues) {
    private static final Form LEVEL =
        new Form(
            List.of(String.class, Integer.class),
            ConsistencyLevel::parse,
            "a number from 1 to %s, one, quorum or all");
    private static final Form TIME =
        new Form(
            List.of(String.class),
            (text, replicas) -> Optional.ofNullable(DurationText.parse(text, MIN_TTL, MAX_TTL)),
            "null or a duration from 1s to 3650d, such as 15m or 7d");
    private static final Form FLAG =
        new Form(
            List.of(Boolean.class),
            (text, replicas) -> Optional.of(text.equals("true")),
            "true or false");

    private static Form oneOf(String... values) {
      List<String> all = List.of(values);
      return new Form(
          List.of(String.class),
          (text, replicas) -> Optional.of(text).filter(all::contains),
          String.join(" or ", all));
    }
  }

  private final @Nullable Object defaultValue;
  private final Form form;

  BucketProperty(@Nullable Object initial, Form form) {
    this.defaultValue = initial;
    this.form = form;
  }

  /** Returns the property's name in JSON, on disk and on the command line. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<BucketProperty> find(String label) {
    return Arrays.stream(values()).filter(one -> one.label().equals(label)).findFirst();
  }

  public static String labels() {
    return Arrays.stream(values()).map(BucketProperty::label).collect(Collectors.joining(", "));
  }

  /** Returns the default value, which applies until the property is set. */
  public @Nullable Object defaultValue() {
    return defaultValue;
  }

  /** Describes the valid values for an error message, given the replication factor. */
  public String validValues(int replicas) {
    return form.validValues.formatted(replicas);
  }

  /** Describes the values that a user can enter on the command line. */
  public String commandLineValues() {
    return form.validValues.formatted("N").replace("null", "none");
  }

  /**
   * Parses text produced by {@link #text}, given the replication factor. Returns an empty result if
   * the text is invalid.
   */
  public Optional<?> parse(String text, int replicas) {
    return form.parse.apply(text, replicas);
  }

  /** Formats a value for storage. The default value is stored as an empty string. */
  public String text(@Nullable Object value) {
    return value == null || value.equals(defaultValue) ? "" : textOf(value);
  }

  /** Converts a value to its JSON representation. */
  public @Nullable Object json(@Nullable Object value) {
    if (value instanceof ConsistencyLevel one && one.number() > 1) {
      return one.number();
    }
    return value == null || value instanceof Boolean ? value : textOf(value);
  }

  private static String textOf(Object value) {
    return value instanceof Duration time ? DurationText.format(time) : value.toString();
  }

  /**
   * Returns whether a JSON value has a type that this property accepts. {@link #parse} validates
   * the value itself.
   */
  public boolean acceptsJsonType(@Nullable Object json) {
    return json == null ? defaultValue == null : form.json.contains(json.getClass());
  }

  /** Converts command-line input to a JSON value; {@code none} stands for null. */
  public @Nullable Object jsonOf(String typed) {
    if (defaultValue == null && typed.equals("none")) {
      return null;
    }
    if (form.json.contains(Integer.class) && typed.matches("[0-9]{1,4}")) {
      return Integer.valueOf(typed);
    }
    boolean isFlag = typed.equals("true") || typed.equals("false");
    return isFlag && form.json.contains(Boolean.class) ? (Object) Boolean.valueOf(typed) : typed;
  }
}
