package aitta.server.frontend.redis.command;

import aitta.server.frontend.redis.protocol.RedisError;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The parsed options of a command: case-insensitive keywords, some of which are followed by values.
 *
 * @param indexes for each option that is present, the index of the argument after its keyword
 */
public record CommandOptions(Map<String, Integer> indexes) {
  public static final CommandOptions NONE = new CommandOptions(Map.of());

  /**
   * Parses the arguments from index {@code from} to the end as options. An unknown or repeated
   * option is a syntax error.
   *
   * @param known the valid options, such as {@code "REV LIMIT:2"}, where {@code LIMIT} takes two
   *     values
   */
  public static CommandOptions of(Arguments call, int from, String known) {
    Map<String, Integer> positions = new HashMap<>();
    for (int i = from; i < call.size(); i++) {
      String word = call.word(i);
      int values = values(word, known);
      if (i + values >= call.size() || positions.put(word, i + 1) != null) {
        throw new RedisError(RedisError.SYNTAX);
      }
      i += values;
    }
    return new CommandOptions(positions);
  }

  private static int values(String word, String known) {
    for (String option : known.split(" ")) {
      String[] parts = option.split(":");
      if (!word.isEmpty() && parts[0].equals(word)) {
        return parts.length == 1 ? 0 : Integer.parseInt(parts[1]);
      }
    }
    throw new RedisError(RedisError.SYNTAX);
  }

  /** Returns a copy with the options that the command name implies, such as REV for ZREVRANGE. */
  public CommandOptions and(String... implied) {
    Map<String, Integer> all = new HashMap<>(indexes);
    for (String option : implied) {
      all.put(option, 0);
    }
    return new CommandOptions(all);
  }

  public boolean has(String name) {
    return indexes.containsKey(name);
  }

  /** Returns the argument index of the option's first value. The option must be present. */
  public int at(String name) {
    return Objects.requireNonNull(indexes.get(name));
  }

  /**
   * Parses the value of an option that must not be negative, or returns a default if it is absent.
   */
  public long nonNegative(Arguments call, String name, long otherwise) {
    return has(name) ? call.atLeast(0, at(name), "ERR " + name + " can't be negative") : otherwise;
  }

  /** Parses the option COUNT of LMPOP and ZMPOP, and caps it at {@link Arguments#MAX_ELEMENTS}. */
  public int popCount(Arguments call) {
    long count =
        has("COUNT") ? call.atLeast(1, at("COUNT"), "ERR count should be greater than 0") : 1;
    return (int) Math.min(Arguments.MAX_ELEMENTS, count);
  }
}
