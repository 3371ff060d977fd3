package aitta.server.frontend.redis.script;

import aitta.core.strong.row.Meter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;

/** Parses JSON into Lua values for {@code cjson.decode}. Strings need not be valid UTF-8. */
final class JsonReader {
  /** Non-standard number literals that Python and C emit, which are accepted too. */
  private static final List<String> NON_STANDARD_NUMBERS =
      List.of("NaN", "nan", "Infinity", "-Infinity", "inf", "-inf");

  private final LuaString text;
  private int at;
  private int depth;

  JsonReader(LuaString text) {
    this.text = text;
  }

  LuaValue read() {
    LuaValue value = value();
    if (next() >= 0) {
      throw expected("the end");
    }
    return value;
  }

  /**
   * Skips whitespace and returns the next character without consuming it, or -1 at the end of the
   * input.
   */
  private int next() {
    while (at < text.m_length && " \t\r\n".indexOf(text.luaByte(at)) >= 0) {
      at++;
    }
    return at < text.m_length ? text.luaByte(at) : -1;
  }

  private LuaError expected(String what) {
    int c = next();
    String found =
        switch (c) {
          case -1 -> "T_END";
          case ',' -> "T_COMMA";
          case ':' -> "T_COLON";
          case '}' -> "T_OBJ_END";
          case ']' -> "T_ARR_END";
          case '{' -> "T_OBJ_BEGIN";
          case '[' -> "T_ARR_BEGIN";
          case '"' -> "T_STRING";
          default -> Character.isDigit(c) ? "T_NUMBER" : "invalid token";
        };
    return new LuaError("Expected " + what + " but found " + found + " at character " + (at + 1));
  }

  private LuaValue value() {
    ScriptExecution.current().step();
    int c = next();
    if (c == '"') {
      return string();
    }
    if (c == '{' || c == '[') {
      if (++depth > JsonFunctions.MAX_DEPTH) {
        throw new LuaError("Found too many nested data structures (" + depth + ")");
      }
      at++;
      LuaTable table = table(c == '{');
      depth--;
      return table;
    }
    for (String word : NON_STANDARD_NUMBERS) {
      if (word.charAt(0) == c && consume(word)) {
        return NumberText.parse(LuaValue.valueOf(word));
      }
    }
    if (c == '-' || c >= '0' && c <= '9') {
      return number();
    }
    return consume("true")
        ? LuaValue.TRUE
        : consume("false") ? LuaValue.FALSE : consume("null") ? JsonFunctions.NULL : none();
  }

  private LuaValue none() {
    throw expected("value");
  }

  private boolean consume(String word) {
    boolean isThere =
        at + word.length() <= text.m_length
            && text.substring(at, at + word.length()).tojstring().equals(word);
    at += isThere ? word.length() : 0;
    return isThere;
  }

  /** Reads the elements of an object or an array, and its closing bracket. */
  private LuaTable table(boolean isObject) {
    LuaTable all = new ScriptTable();
    for (int i = 1; next() != (isObject ? '}' : ']'); i++) {
      if (i > 1) {
        skip(',', isObject ? "comma or object end" : "comma or array end");
      }
      if (isObject) {
        all.rawset(name(), value());
      } else {
        all.rawset(i, value());
      }
    }
    at++;
    return all;
  }

  private LuaString name() {
    if (next() != '"') {
      throw expected("object key string");
    }
    LuaString name = string();
    skip(':', "colon");
    return name;
  }

  private void skip(char separator, String what) {
    if (next() != separator) {
      throw expected(what);
    }
    at++;
  }

  private LuaValue number() {
    int from = at;
    while (at < text.m_length && "+-.eE0123456789".indexOf(text.luaByte(at)) >= 0) {
      at++;
    }
    try {
      Meter meter = ScriptExecution.current().meter();
      return LuaValue.valueOf(
          meter.discarding(() -> Double.parseDouble(text.substring(from, at).tojstring())));
    } catch (NumberFormatException e) {
      at = from;
      throw new LuaError("Expected value but found invalid number at character " + (from + 1));
    }
  }

  private LuaString string() {
    Meter meter = ScriptExecution.current().meter();
    long mark = meter.mark();
    LuaString read = quoted();
    meter.discardSince(mark + LiveMemory.STRING_BYTES + LiveMemory.ARRAY_BYTES + read.m_length);
    return read;
  }

  private LuaString quoted() {
    LuaStringBuilder out = new LuaStringBuilder();
    int from = at++;
    while (at < text.m_length) {
      int c = text.luaByte(at++);
      if (c == '"') {
        return out.done();
      }
      if (c == 0) {
        break;
      }
      if (c == '\\' && at < text.m_length) {
        escaped(out, text.luaByte(at++));
        out.discardGarbage();
      } else {
        out.add(c);
      }
    }
    throw new LuaError(
        "Expected value but found unexpected end of string at character " + (from + 1));
  }

  private void escaped(LuaStringBuilder out, int c) {
    int plain = "\"\\/bfnrt".indexOf(c);
    if (plain >= 0) {
      out.add("\"\\/\b\f\n\r\t".charAt(plain));
    } else if (c == 'u') {
      int start = at - 1;
      char one = unit();
      boolean isPair = Character.isHighSurrogate(one) && consume("\\u");
      String all = isPair ? new String(new char[] {one, unit()}) : String.valueOf(one);
      if (!StandardCharsets.UTF_8.newEncoder().canEncode(all)) {
        throw new LuaError(
            "Expected value but found invalid unicode escape code at character " + start);
      }
      out.add(all.getBytes(StandardCharsets.UTF_8));
    } else {
      throw new LuaError("Expected value but found invalid escape code at character " + (at - 1));
    }
  }

  private char unit() {
    int code = 0;
    for (int end = at + 4; at < end; at++) {
      int digit = at < text.m_length ? Character.digit(text.luaByte(at), 16) : -1;
      if (digit < 0) {
        throw new LuaError(
            "Expected value but found invalid unicode escape code at character " + (at + 1));
      }
      code = code * 16 + digit;
    }
    return (char) code;
  }
}
