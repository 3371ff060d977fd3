package aitta.server.frontend.redis.script;

import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;

/**
 * A Lua error that a script can catch with {@code pcall}. It carries the raised value unchanged,
 * together with the source line.
 */
final class ScriptError extends LuaError {

  static final LuaString ERR = LuaValue.valueOf("err");

  private final int line;

  ScriptError(LuaValue value) {
    super(value);
    this.line = ScriptExecution.current().line();
  }

  /**
   * Runs Lua code, and reports every way in which it can fail as a {@link LuaError}. LuaJ itself
   * converts no stack overflow, and no exception of a function that is called in tail position.
   */
  static <T> T guard(Supplier<T> code) {
    try {
      return code.get();
    } catch (LuaError e) {
      throw e;
    } catch (RuntimeException e) {
      throw new LuaError(e);
    } catch (StackOverflowError e) {
      throw new LuaError("stack overflow");
    }
  }

  /** Returns the value that a script receives when it catches the error. */
  static LuaValue valueOf(LuaError error) {
    if (error instanceof ScriptError) {
      return error.getMessageObject();
    }
    String text = Wording.of(String.valueOf(error.getMessage()).strip());
    return LuaValue.valueOf(
        text.startsWith(LuaScripts.NAME)
            ? text.replaceFirst("^(\\w+:\\d+):? ", "$1: ")
            : ScriptExecution.current().where(1) + text);
  }

  /** Returns the source line at which the error occurred, or 0 if it is unknown. */
  static int lineOf(LuaError error) {
    if (error instanceof ScriptError known) {
      return known.line;
    }
    String text = String.valueOf(error.getMessage());
    return text.matches("(?s)" + LuaScripts.NAME + ":\\d{1,8}[: ].*")
        ? Integer.parseInt(text.split("[: ]")[1])
        : ScriptExecution.current().line();
  }

  /** Rewrites LuaJ's error messages to match those of Lua 5.1. */
  private static final class Wording {
    private static final Pattern ONE =
        Pattern.compile(
            "(attempt to (?:call|get length of)|(?<!table )index expected, got) (\\w+)$");
    private static final Pattern TWO =
        Pattern.compile(
            "attempt to (perform arithmetic|concatenate|compare)(?: __\\w+ on)? (\\w+) and"
                + " (\\w+)$");
    private static final Set<String> TEXTS = Set.of("number", "string");

    private Wording() {}

    static String of(String error) {
      Matcher one = ONE.matcher(error);
      if (one.find()) {
        String what = one.group(1).startsWith("index") ? "attempt to index" : one.group(1);
        return error.substring(0, one.start()) + what + " a " + one.group(2) + " value";
      }
      Matcher two = TWO.matcher(error);
      return two.find()
          ? error.substring(0, two.start()) + of(two.group(1), two.group(2), two.group(3))
          : error.replaceFirst("table index expected, got table$", "table index is nil");
    }

    private static String of(String what, String left, String right) {
      return switch (what) {
        case "compare" ->
            left.equals(right)
                ? "attempt to compare two " + left + " values"
                : "attempt to compare " + left + " with " + right;
        case "concatenate" ->
            "attempt to concatenate a " + (TEXTS.contains(left) ? right : left) + " value";
        default ->
            "attempt to perform arithmetic on a "
                + (left.equals("number") ? right : left)
                + " value";
      };
    }
  }
}
