package aitta.server.frontend.redis.command;

import aitta.server.frontend.redis.protocol.RedisError;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes which arguments of a command are keys. It extends the first key, last key and step that
 * Redis's {@code COMMAND} reports.
 *
 * @param first the index of the first key; 0 if no key has a fixed position
 * @param last the index of the last key; a negative index counts from the end
 * @param counted if positive, the index of a {@code numkeys} argument, which is followed by that
 *     many keys. If it is -n, argument n is a key that {@code COMMAND} does not report. 0 if
 *     neither applies
 * @param option an option whose value is a key, such as SORT's {@code STORE}; empty if there is
 *     none
 * @param isHalf whether the first half of the arguments after {@code option} are keys, as in XREAD
 */
public record KeySpec(int first, int last, int step, int counted, String option, boolean isHalf) {
  public static final KeySpec NONE = new KeySpec(0, 0, 0);
  public static final KeySpec ONE = new KeySpec(1, 1, 1);
  public static final KeySpec TWO = new KeySpec(1, 2, 1);
  public static final KeySpec ALL = new KeySpec(1, -1, 1);
  public static final KeySpec ALL_BUT_LAST = new KeySpec(1, -2, 1);
  public static final KeySpec PAIRS = new KeySpec(1, -1, 2);

  public KeySpec(int first, int last, int step) {
    this(first, last, step, 0, "", false);
  }

  /**
   * Returns a copy with additional keys. If {@code at} is positive, the argument at that index is a
   * {@code numkeys} count, and that many keys follow it. If {@code at} is -n, argument n is a key.
   */
  public KeySpec andCounted(int at) {
    return new KeySpec(first, last, step, at, option, isHalf);
  }

  /** Returns a copy that also treats the value of the given option as a key. */
  public KeySpec andAfterOption(String word) {
    return new KeySpec(first, last, step, counted, word, false);
  }

  /**
   * Returns a copy that also treats the first half of the arguments after the given option as keys,
   * as in {@code STREAMS key1 key2 id1 id2}.
   */
  public KeySpec andHalfAfterOption(String word) {
    return new KeySpec(first, last, step, counted, word, true);
  }

  /** Returns true if {@code first}, {@code last} and {@code step} describe all the keys. */
  public boolean haveFixedPositions() {
    return counted == 0 && option.isEmpty();
  }

  /**
   * Extracts the keys from a command's arguments. If the command has too few arguments, the missing
   * keys are omitted; the error is reported later, when the command runs.
   */
  public List<byte[]> of(List<byte[]> arguments) {
    List<byte[]> keys = new ArrayList<>();
    int end = last < 0 ? arguments.size() + last : last;
    for (int i = first; first > 0 && i <= end && i < arguments.size(); i += step) {
      keys.add(arguments.get(i));
    }
    for (int i = isHalf ? 2 : 3; !option.isEmpty() && i < arguments.size(); i++) {
      if (Arguments.word(arguments.get(i - 1)).equals(option)) {
        keys.addAll(arguments.subList(i, isHalf ? (i + arguments.size()) / 2 : i + 1));
        if (isHalf) {
          break;
        }
      } else if (isHalf && Arguments.word(arguments.get(i - 1)).equals("GROUP")) {
        i += 2; // Skip XREADGROUP's group and consumer names, because either could be "STREAMS".
      }
    }
    if (counted < 0 && -counted < arguments.size()) {
      keys.add(arguments.get(-counted));
    }
    if (counted > 0 && counted < arguments.size()) {
      long count = numberOf(arguments.get(counted));
      for (int i = counted + 1; i < arguments.size() && i <= counted + count; i++) {
        keys.add(arguments.get(i));
      }
    }
    return keys;
  }

  private static long numberOf(byte[] text) {
    try {
      return Arguments.integer(text, RedisError.NO_INTEGER);
    } catch (RedisError e) {
      return 0;
    }
  }
}
