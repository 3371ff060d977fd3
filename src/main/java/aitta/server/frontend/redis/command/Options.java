package aitta.server.frontend.redis.command;

import aitta.server.frontend.redis.protocol.RedisError;
import java.util.HashMap;
import java.util.Map;

/**
 * Options of a command: words in any case, some followed by values.
 *
 * @param places where each option's first value is, or would be
 */
public record Options(Map<String, Integer> places) {
  public static final Options NONE = new Options(Map.of());

  /**
   * Reads all arguments from one on. Each option may be given once.
   *
   * @param known such as {@code REV LIMIT:2}, where {@code LIMIT} has two values
   */
  public static Options of(Arguments call, int from, String known) {
    Map<String, Integer> places = new HashMap<>();
    for (int i = from; i < call.size(); i++) {
      String word = call.word(i);
      int values = values(word, known);
      if (i + values >= call.size() || places.put(word, i + 1) != null) {
        throw new RedisError(RedisError.SYNTAX);
      }
      i += values;
    }
    return new Options(places);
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

  /** Adds options that a command has by its name. */
  public Options and(String... implied) {
    Map<String, Integer> all = new HashMap<>(places);
    for (String option : implied) {
      all.put(option, 0);
    }
    return new Options(all);
  }

  public boolean has(String name) {
    return places.containsKey(name);
  }

  /** Place of an option's first value. */
  public int at(String name) {
    return places.get(name);
  }
}
