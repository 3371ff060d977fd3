package aitta.server.frontend.redis.command;

import aitta.server.frontend.redis.protocol.RedisError;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Arguments of a command, of which its name is the first. */
public class Arguments {
  /** Most elements that are taken at once. */
  public static final int MOST = 1 << 20;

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

  /** An argument; it is an error if an option ends before it. */
  public byte[] bytes(int at) {
    if (at >= size()) {
      throw new RedisError(RedisError.SYNTAX);
    }
    return arguments.get(at);
  }

  public String text(int at) {
    return new String(bytes(at), StandardCharsets.UTF_8);
  }

  /** An option in upper case. */
  public String word(int at) {
    return word(bytes(at));
  }

  public static String word(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1).toUpperCase(Locale.ROOT);
  }

  /** The arguments from one on. */
  public List<byte[]> from(int at) {
    return arguments.subList(at, size());
  }

  public long integer(int at) {
    return integer(bytes(at), RedisError.NO_INTEGER);
  }

  /** Reads an integer as Redis writes it. */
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
   * Reads an integer that has a lower bound; the error is also that of an argument that is none.
   */
  public long atLeast(long least, int at, String error) {
    long number = integer(bytes(at), error);
    if (number < least) {
      throw new RedisError(error);
    }
    return number;
  }

  /** Reads how many elements to take, at most as many as one reply can have. */
  public int count(int at) {
    return (int) Math.min(MOST, atLeast(0, at, "ERR value is out of range, must be positive"));
  }

  /** Error of a command that has too few arguments, or too many. */
  public RedisError wrongNumber() {
    return wrongNumber(word(0));
  }

  private static RedisError wrongNumber(String name) {
    return new RedisError(
        "ERR wrong number of arguments for '" + name.toLowerCase(Locale.ROOT) + "' command");
  }

  /**
   * Reads the word behind the name of a command that has several of them.
   *
   * @param known words with the number of all arguments, such as {@code ID:2}; negative for at
   *     least so many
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
        throw wrongNumber(text(0) + '|' + word);
      }
    }
    throw new RedisError(
        String.format("ERR unknown subcommand '%s'. Try %s HELP.", text(1), word(0)));
  }

  /** Error for a known subcommand with options that it does not have. */
  public RedisError invalidSubcommand() {
    return new RedisError(
        String.format(
            "ERR unknown subcommand or wrong number of arguments for '%s'. Try %s HELP.",
            text(1), word(0)));
  }

  /** Reads the cursor of a scan. */
  public long cursor(int at) {
    try {
      return Long.parseUnsignedLong(text(at));
    } catch (NumberFormatException e) {
      throw new RedisError("ERR invalid cursor");
    }
  }
}
