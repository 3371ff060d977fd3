package aitta.server.frontend.redis.script;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.Varargs;

/** Implements Lua's {@code string.format}, which follows C's {@code printf}. */
final class TextFormat {
  private static final Pattern ITEM =
      Pattern.compile("%([-+ #0]{0,5})(\\d{0,2})(?:\\.(\\d{0,2}))?([A-Za-z%])");

  private TextFormat() {}

  static Varargs format(Varargs all) {
    String format = latin(BaseFunctions.text(all, 1));
    LuaStringBuilder out = new LuaStringBuilder();
    // A __tostring metamethod may cause a measurement of the live memory, which misses this copy.
    ScriptExecution.current().meter().keep(format.length());
    Matcher item = ITEM.matcher(format);
    int argument = 1;
    for (int at = 0; at < format.length(); ) {
      char c = format.charAt(at);
      if (c != '%') {
        out.add(c);
        at++;
        continue;
      }
      if (format.startsWith("%%", at)) {
        out.add('%');
        at += 2;
        continue;
      }
      if (!item.region(at, format.length()).lookingAt()) {
        throw new LuaError("invalid option '%' to 'format'");
      }
      out.add(one(item, all, ++argument).getBytes(StandardCharsets.ISO_8859_1));
      at = item.end();
    }
    return out.done();
  }

  private static String latin(LuaString text) {
    ScriptExecution.current().meter().reserve(2L * text.m_length);
    return new String(text.m_bytes, text.m_offset, text.m_length, StandardCharsets.ISO_8859_1);
  }

  private static String one(Matcher item, Varargs all, int at) {
    String flags = item.group(1);
    int width = item.group(2).isEmpty() ? 0 : Integer.parseInt(item.group(2));
    String precision = item.group(3);
    int digits = precision == null ? -1 : precision.isEmpty() ? 0 : Integer.parseInt(precision);
    char kind = item.group(4).charAt(0);
    String text =
        switch (kind) {
          case 'c' -> String.valueOf((char) ((int) BaseFunctions.number(all, at) & 0xff));
          case 's' -> {
            String whole = latin((LuaString) BaseFunctions.text(BaseFunctions.any(all, at)));
            yield digits >= 0 && digits < whole.length() ? whole.substring(0, digits) : whole;
          }
          case 'q' -> quoted(latin(BaseFunctions.text(all, at)));
          default ->
              flags.contains("#")
                  ? alternate(kind, BaseFunctions.number(all, at), digits)
                  : number(kind, BaseFunctions.number(all, at), digits);
        };
    if ("csq".indexOf(kind) < 0) {
      String sign = flags.contains("+") ? "+" : flags.contains(" ") ? " " : "";
      text = text.startsWith("-") || "diaeEfgG".indexOf(kind) < 0 ? text : sign + text;
      boolean isFilled = flags.contains("0") && !flags.contains("-");
      if (isFilled && text.length() < width && Character.isLetterOrDigit(text.charAt(0))) {
        return "0".repeat(width - text.length()) + text;
      }
      if (isFilled && text.length() < width) {
        return text.charAt(0) + "0".repeat(width - text.length()) + text.substring(1);
      }
    }
    String space = " ".repeat(Math.max(0, width - text.length()));
    return flags.contains("-") ? text + space : space + text;
  }

  private static String number(char kind, double number, int digits) {
    return switch (kind) {
      case 'd', 'i' -> atLeast(Long.toString((long) number), digits);
      case 'u' -> atLeast(Long.toUnsignedString(unsigned(number)), digits);
      case 'x' -> atLeast(Long.toHexString(unsigned(number)), digits);
      case 'X' -> atLeast(Long.toHexString(unsigned(number)).toUpperCase(Locale.ROOT), digits);
      case 'o' -> atLeast(Long.toOctalString(unsigned(number)), digits);
      case 'f' -> NumberText.fixed(number, digits < 0 ? 6 : digits);
      case 'e' -> NumberText.scientific(number, digits < 0 ? 6 : digits);
      case 'E' -> number('e', number, digits).toUpperCase(Locale.ROOT);
      case 'g' -> NumberText.general(number, digits < 0 ? 6 : Math.max(1, digits));
      case 'G' -> number('g', number, digits).toUpperCase(Locale.ROOT);
      default -> throw new LuaError("invalid option '%" + kind + "' to 'format'");
    };
  }

  /** Formats a number in the alternate form of C's flag {@code #}. */
  private static String alternate(char kind, double number, int digits) {
    String plain = number(kind, number, digits);
    return switch (kind) {
      case 'x', 'X' -> unsigned(number) == 0 ? plain : "0" + kind + plain;
      case 'o' -> plain.startsWith("0") ? plain : "0" + plain;
      case 'd', 'i', 'u' -> plain;
      default -> throw new LuaError("the flag '#' is not supported with '%" + kind + "'");
    };
  }

  private static long unsigned(double number) {
    return number < 0x1p63 ? (long) number : (long) (number - 0x1p63) | Long.MIN_VALUE;
  }

  private static String atLeast(String number, int digits) {
    boolean isNegative = number.startsWith("-");
    String size = isNegative ? number.substring(1) : number;
    String filled = "0".repeat(Math.max(0, digits - size.length())) + size;
    return isNegative ? "-" + filled : filled;
  }

  private static String quoted(String text) {
    ScriptExecution.current().meter().reserve(16L * text.length()); // It may grow fourfold.

    return '"'
        + text.replace("\\", "\\\\")
            .replace("\"", "\\\"")
            .replace("\n", "\\\n")
            .replace("\r", "\\r")
            .replace("\0", "\\000")
        + '"';
  }
}
