package aitta.server.frontend.redis.command;

import aitta.server.frontend.redis.protocol.RedisError;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The arguments of a Redis command, with parsers that report bad input as Redis does. Index 0 is
 * the command name.
 */
public class Arguments {
  /** The largest count of elements that a command accepts or searches by itself. */
  public static final int MAX_ELEMENTS = 1 << 20;

  private static final Pattern INTEGER = Pattern.compile("0|-?[1-9][0-9]{0,18}");

  private final List<byte[]> arguments;

  public Arguments(List<byte[]> arguments) {
    this.arguments = arguments;
  }

  public List<byte[]> arguments() {
    return arguments;
  }

  public int size() {
    return arguments.size();
  }

  /**
   * Returns the argument at the given index.
   *
   * @throws RedisError a syntax error if the command has too few arguments
   */
  public byte[] bytes(int at) {
    RedisError.syntaxErrorIf(at >= size());
    return arguments.get(at);
  }

  public String text(int at) {
    return new String(bytes(at), StandardCharsets.UTF_8);
  }

  /** Returns the argument in upper case, for comparison with a keyword. */
  public String word(int at) {
    return word(bytes(at));
  }

  public static String word(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1).toUpperCase(Locale.ROOT);
  }

  /** Returns the arguments from the given index to the end. */
  public List<byte[]> from(int at) {
    return arguments.subList(at, size());
  }

  public long integer(int at) {
    return integer(bytes(at), RedisError.NO_INTEGER);
  }

  /**
   * Parses a 64-bit integer in Redis's strict format, which allows no plus sign, spaces or leading
   * zeros. Throws a {@link RedisError} with the given message for any other input.
   */
  public static long integer(byte[] value, String error) {
    String text = value.length > 20 ? "" : new String(value, StandardCharsets.ISO_8859_1);
    if (INTEGER.matcher(text).matches()) {
      try {
        return Long.parseLong(text);
      } catch (NumberFormatException e) {
        throw new RedisError(error);
      }
    }
    throw new RedisError(error);
  }

  /**
   * Parses an integer argument that has a lower bound.
   *
   * @param error the error message if the argument is too small or is not an integer
   */
  public long atLeast(long least, int at, String error) {
    long number = integer(bytes(at), error);
    if (number < least) {
      throw new RedisError(error);
    }
    return number;
  }

  /** Parses a non-negative element count and caps it at {@link #MAX_ELEMENTS}. */
  public int count(int at) {
    return (int)
        Math.min(MAX_ELEMENTS, atLeast(0, at, "ERR value is out of range, must be positive"));
  }

  /** Returns Redis's error for a command with too few or too many arguments. */
  public RedisError wrongArity() {
    return wrongArity(word(0));
  }

  private static RedisError wrongArity(String name) {
    return new RedisError(
        "ERR wrong number of arguments for '" + name.toLowerCase(Locale.ROOT) + "' command");
  }

  /**
   * Returns the subcommand in upper case after checking its name and argument count.
   *
   * @param known the valid subcommands with their arities, such as {@code "USAGE:-3 HELP:2"}. An
   *     arity counts all arguments including the command name; -n means at least n
   */
  public String subcommand(String known) {
    String word = word(1);
    for (String one : known.split(" ")) {
      int colon = one.indexOf(':');
      if (one.substring(0, colon).equals(word)) {
        int arity = Integer.parseInt(one.substring(colon + 1));
        if (arity >= 0 ? size() == arity : size() >= -arity) {
          return word;
        }
        throw wrongArity(text(0) + '|' + word);
      }
    }
    throw new RedisError(
        String.format("ERR unknown subcommand '%s'. Try %s HELP.", text(1), word(0)));
  }

  /** Returns Redis's error for a known subcommand with invalid options. */
  public RedisError invalidSubcommand() {
    return new RedisError(
        String.format(
            "ERR unknown subcommand or wrong number of arguments for '%s'. Try %s HELP.",
            text(1), word(0)));
  }

  /** Parses the cursor argument of a SCAN-family command, an unsigned 64-bit integer. */
  public long cursor(int at) {
    try {
      return Long.parseUnsignedLong(text(at));
    } catch (NumberFormatException e) {
      throw new RedisError("ERR invalid cursor");
    }
  }
}
