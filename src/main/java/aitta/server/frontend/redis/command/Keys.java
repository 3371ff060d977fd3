package aitta.server.frontend.redis.command;

import aitta.server.frontend.redis.protocol.RedisError;
import java.util.ArrayList;
import java.util.List;

/**
 * Places of keys among the arguments.
 *
 * @param first 0 where there are none
 * @param last negative if counted from the end
 * @param counted place of an argument that says how many further keys follow it; 0 for none,
 *     negative for the place of a key that {@code COMMAND} does not tell
 * @param option one whose value is a key that {@code COMMAND} does not tell; empty for none
 * @param isHalf whether all up to half of what follows the option are keys
 */
public record Keys(int first, int last, int step, int counted, String option, boolean isHalf) {
  public static final Keys NONE = new Keys(0, 0, 0);
  public static final Keys ONE = new Keys(1, 1, 1);
  public static final Keys TWO = new Keys(1, 2, 1);
  public static final Keys ALL = new Keys(1, -1, 1);
  public static final Keys ALL_BUT_LAST = new Keys(1, -2, 1);
  public static final Keys PAIRS = new Keys(1, -1, 2);

  public Keys(int first, int last, int step) {
    this(first, last, step, 0, "", false);
  }

  /** Copies this with further keys. */
  public Keys andCounted(int at) {
    return new Keys(first, last, step, at, option, isHalf);
  }

  /** Copies this with a key behind an option. */
  public Keys andBehind(String word) {
    return new Keys(first, last, step, counted, word, false);
  }

  /** Copies this with keys behind an option, and as many other arguments behind these. */
  public Keys andHalfBehind(String word) {
    return new Keys(first, last, step, counted, word, true);
  }

  /** Whether {@code first}, {@code last} and {@code step} name all of them. */
  public boolean haveFixedPositions() {
    return counted == 0 && option.isEmpty();
  }

  /** Finds the keys. Those that are missing are left out: the command will tell. */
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
        i += 2; // the group or consumer of XREADGROUP may have the same name as the option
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
