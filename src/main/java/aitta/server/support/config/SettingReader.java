package aitta.server.support.config;

import aitta.api.text.DurationText;
import aitta.core.model.NodeId;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueType;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads and validates typed values from the merged configuration, and records which keys were read.
 */
final class SettingReader {
  private final Config merged;
  private final Set<String> read = new LinkedHashSet<>();

  SettingReader(Config merged) {
    this.merged = merged;
  }

  /** Returns the keys that have been read so far. */
  Set<String> keys() {
    return read;
  }

  String text(String key) {
    read.add(key);
    try {
      return merged.getString(key).strip();
    } catch (ConfigException.Missing e) {
      throw new InvalidSettingException(key, null, "must have a value");
    } catch (ConfigException.WrongType e) {
      throw new InvalidSettingException(
          key, merged.getValue(key).unwrapped(), "must be a single value");
    }
  }

  /** Returns whether the setting is {@code auto}, which leaves its value to the node. */
  boolean isAuto(String key) {
    return text(key).equals("auto");
  }

  /** Reads a list, or a comma-separated string from which blank entries are dropped. */
  List<String> words(String key) {
    read.add(key);
    if (merged.hasPath(key) && merged.getValue(key).valueType() == ConfigValueType.LIST) {
      try {
        return merged.getStringList(key);
      } catch (ConfigException.WrongType e) {
        throw new InvalidSettingException(
            key, merged.getValue(key).unwrapped(), "must be a list of strings");
      }
    }
    return Arrays.stream(text(key).split(","))
        .map(String::strip)
        .filter(w -> !w.isEmpty())
        .toList();
  }

  /** Reads a node id, zone or cluster name, all of which have the same syntax. */
  String name(String key) {
    String name = text(key);
    String wanted = "must be 1 to 64 characters of A-Z a-z 0-9 . _ -";
    InvalidSettingException.unless(NodeId.isLegal(name), key, name, wanted);
    return name;
  }

  int integer(String key) {
    return as(key, SettingReader::parseInteger);
  }

  /** Reads an integer that must be within the given inclusive bounds. */
  int integer(String key, int least, int most) {
    return within(key, integer(key), least, most, String::valueOf);
  }

  int port(String key) {
    return integer(key, 1, 65535);
  }

  double number(String key, double least, double most) {
    return within(key, as(key, SettingReader::parseNumber), least, most, SettingReader::plain);
  }

  private static String plain(double number) {
    return number == Math.rint(number) ? Long.toString((long) number) : Double.toString(number);
  }

  private static <T extends Comparable<T>> T within(
      String key, T value, T least, T most, Function<T, String> text) {
    InvalidSettingException.unless(
        value.compareTo(least) >= 0 && value.compareTo(most) <= 0,
        key,
        text.apply(value),
        "must be from " + text.apply(least) + " to " + text.apply(most));
    return value;
  }

  boolean flag(String key) {
    return choice(key, List.of(true, false));
  }

  Duration duration(String key, String least, String most) {
    Duration duration = as(key, SettingReader::parseDuration);
    return within(
        key,
        duration,
        Objects.requireNonNull(DurationText.parse(least)),
        Objects.requireNonNull(DurationText.parse(most)),
        DurationText::format);
  }

  /** Reads a size in bytes. */
  long size(String key, String least, String most) {
    return within(key, as(key, Sizes::parse), Sizes.parse(least), Sizes.parse(most), Sizes::format);
  }

  /** Reads a size in bytes as an {@code int}. The upper bound must be below 2 GiB. */
  int smallSize(String key, String least, String most) {
    return Math.toIntExact(size(key, least, most));
  }

  /** Reads a file path. Returns empty if the setting is blank. */
  Optional<Path> path(String key) {
    return as(key, text -> text.isEmpty() ? Optional.empty() : Optional.of(parsePath(text)));
  }

  Path folder(String key) {
    return path(key)
        .orElseThrow(() -> new InvalidSettingException(key, "", "must be the name of a folder"));
  }

  /** Reads a backup location. An error omits any credentials that the text contains. */
  BackupLocation backupLocation(String key) {
    String text = text(key);
    try {
      return BackupLocation.parse(text);
    } catch (IllegalArgumentException e) {
      throw new InvalidSettingException(
          key, BackupLocation.withoutCredentials(text), e.getMessage());
    }
  }

  /** Refuses text that would silently become a directory named "~" or "s3:". */
  static Path parsePath(String text) {
    if (text.matches("(?is)(~|[a-z0-9]+:/).*")) {
      throw new IllegalArgumentException(
          "must be a file path, and cannot start with ~ or like a URL");
    }
    try {
      return Path.of(text);
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException("must be a valid file path: " + e.getReason(), e);
    }
  }

  /** Reads one of the constants of {@code type}, written in lower case. */
  <T> T choice(String key, List<T> choices) {
    List<String> words =
        choices.stream().map(one -> one.toString().toLowerCase(Locale.ROOT)).toList();
    String word = text(key);
    InvalidSettingException.unless(
        words.contains(word), key, word, "must be one of " + String.join(", ", words));
    return choices.get(words.indexOf(word));
  }

  /**
   * Reads a value with a custom parser. An {@link IllegalArgumentException} from the parser is
   * rethrown as an {@link InvalidSettingException} for this key.
   */
  <T> T as(String key, Function<String, T> parser) {
    String text = text(key);
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new InvalidSettingException(key, text, e.getMessage());
    }
  }

  private static Duration parseDuration(String text) {
    Duration duration = DurationText.parse(text);
    if (duration == null) {
      throw new IllegalArgumentException(
          "must be an integer and one of ms, s, m, h, d, such as 250ms or 30s");
    }
    return duration;
  }

  private static int parseInteger(String text) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      boolean isNumber = text.matches("-?\\d+");
      throw new IllegalArgumentException(isNumber ? "is too large" : "must be a whole number", e);
    }
  }

  private static double parseNumber(String text) {
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("must be a number, such as 1.5", e);
    }
  }
}
