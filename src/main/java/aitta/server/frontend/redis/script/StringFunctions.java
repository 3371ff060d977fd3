package aitta.server.frontend.redis.script;

import static aitta.server.frontend.redis.script.BaseFunctions.integer;
import static aitta.server.frontend.redis.script.BaseFunctions.text;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/**
 * The Lua library {@code string}. It also serves method calls on strings, such as {@code
 * name:upper()}.
 */
final class StringFunctions {
  static final ReadOnlyTable ALL =
      new ReadOnlyTable()
          .add("len", all -> LuaValue.valueOf(text(all, 1).m_length))
          .add("sub", StringFunctions::part)
          .add("upper", all -> each(all, c -> c >= 'a' && c <= 'z' ? c - 32 : c))
          .add("lower", all -> each(all, c -> c >= 'A' && c <= 'Z' ? c + 32 : c))
          .add("reverse", StringFunctions::reversed)
          .add("rep", StringFunctions::repeated)
          .add("byte", StringFunctions::codes)
          .add("char", StringFunctions::ofCodes)
          .add("format", TextFormat::format)
          .add("find", all -> find(all, true))
          .add("match", all -> find(all, false))
          .add("gmatch", StringFunctions::matches)
          .add("gfind", StringFunctions::matches)
          .add("gsub", StringFunctions::replaced)
          .seal();

  private StringFunctions() {}

  /** Orders strings by their unsigned bytes, as Redis does in the C locale. */
  static int compare(LuaString a, LuaString b) {
    return Arrays.compareUnsigned(
        a.m_bytes,
        a.m_offset,
        a.m_offset + a.m_length,
        b.m_bytes,
        b.m_offset,
        b.m_offset + b.m_length);
  }

  private static byte[] bytes(Varargs all, int at) {
    return LuaReplies.bytes(text(all, at));
  }

  /**
   * Converts a 1-based Lua string position, which counts from the end if negative, to a 0-based
   * index.
   */
  private static int toIndex(int given, int length) {
    return given < 0 ? Math.max(0, length + given) : Math.max(0, given - 1);
  }

  private static Varargs part(Varargs all) {
    LuaString text = text(all, 1);
    int from = toIndex(integer(all, 2, 1), text.m_length);
    int last = integer(all, 3, -1);
    int to = last < 0 ? text.m_length + last + 1 : Math.min(last, text.m_length);
    return from >= to ? LuaValue.valueOf("") : text.substring(from, to);
  }

  private static Varargs each(Varargs all, IntUnaryOperator change) {
    byte[] text = bytes(all, 1);
    for (int i = 0; i < text.length; i++) {
      text[i] = (byte) change.applyAsInt(text[i]);
    }
    return ScriptExecution.current().newString(text);
  }

  private static Varargs reversed(Varargs all) {
    byte[] text = bytes(all, 1);
    byte[] reversed = new byte[text.length];
    for (int i = 0; i < text.length; i++) {
      reversed[i] = text[text.length - 1 - i];
    }
    return ScriptExecution.current().newString(reversed);
  }

  private static Varargs repeated(Varargs all) {
    byte[] text = bytes(all, 1);
    long count = Math.max(0, integer(all, 2, 0));
    ScriptExecution.current().chargeMemory(text.length * count);
    byte[] repeated = new byte[(int) (text.length * count)];
    for (int i = 0; i < repeated.length; i++) {
      repeated[i] = text[i % text.length];
    }
    return LuaString.valueUsing(repeated);
  }

  private static Varargs codes(Varargs all) {
    LuaString text = text(all, 1);
    int first = integer(all, 2, 1);
    int from = toIndex(first, text.m_length);
    int last = integer(all, 3, first);
    int to = last < 0 ? text.m_length + last + 1 : Math.min(last, text.m_length);
    LuaValue[] codes = new LuaValue[from < to ? to - from : 0];
    ScriptExecution.current().chargeMemory(16L * codes.length);
    for (int i = 0; i < codes.length; i++) {
      codes[i] = LuaValue.valueOf(text.luaByte(from + i));
    }
    return LuaValue.varargsOf(codes);
  }

  private static Varargs ofCodes(Varargs all) {
    byte[] text = new byte[all.narg()];
    for (int i = 0; i < text.length; i++) {
      int code = (int) BaseFunctions.number(all, i + 1);
      if (code < 0 || code > 255) {
        throw new BadArgumentException(i + 1, "invalid value");
      }
      text[i] = (byte) code;
    }
    return ScriptExecution.current().newString(text);
  }

  private static Varargs find(Varargs all, boolean includePositions) {
    byte[] text = bytes(all, 1);
    byte[] pattern = bytes(all, 2);
    int from = Math.min(text.length, toIndex(integer(all, 3, 1), text.length));
    boolean isPlain = includePositions && (all.arg(4).toboolean() || !isSpecial(pattern));
    boolean isAnchored = !isPlain && pattern.length > 0 && pattern[0] == '^';
    LuaPattern matcher = new LuaPattern(text, pattern);
    for (int i = from; i <= text.length; i++) {
      ScriptExecution.current().step();
      int end = isPlain ? plainEnd(text, pattern, i) : matcher.match(i, isAnchored ? 1 : 0);
      if (end >= 0) {
        LuaValue[] results = captures(matcher, i, end, includePositions);
        return includePositions
            ? LuaValue.varargsOf(
                LuaValue.valueOf(i + 1), LuaValue.valueOf(end), LuaValue.varargsOf(results))
            : LuaValue.varargsOf(results);
      }
      if (isAnchored) {
        break;
      }
    }
    return LuaValue.NIL;
  }

  private static boolean isSpecial(byte[] pattern) {
    for (byte c : pattern) {
      if ("^$*+?.([%-".indexOf(c) >= 0) {
        return true;
      }
    }
    return false;
  }

  private static int plainEnd(byte[] text, byte[] part, int at) {
    int end = at + part.length;
    return end <= text.length && Arrays.equals(text, at, end, part, 0, part.length) ? end : -1;
  }

  private static LuaValue[] captures(
      LuaPattern matcher, int start, int end, boolean isOnlyExplicit) {
    LuaValue[] all = new LuaValue[isOnlyExplicit ? matcher.captures() : matcher.results()];
    for (int i = 0; i < all.length; i++) {
      all[i] = matcher.capture(i, start, end);
    }
    return all;
  }

  private static Varargs matches(Varargs all) {
    byte[] text = bytes(all, 1);
    byte[] pattern = bytes(all, 2);
    ScriptExecution.current()
        .chargeMemory((long) text.length + pattern.length); // the iterator keeps these copies
    int[] next = {0};
    return new ReadOnlyTable()
        .add(
            "next",
            nothing -> {
              LuaPattern matcher = new LuaPattern(text, pattern);
              for (int i = next[0]; i <= text.length; i++) {
                ScriptExecution.current().step();
                int end = matcher.match(i, 0);
                if (end >= 0) {
                  next[0] = end == i ? end + 1 : end;
                  return LuaValue.varargsOf(captures(matcher, i, end, false));
                }
              }
              next[0] = text.length + 1;
              return LuaValue.NIL;
            })
        .rawget("next");
  }

  private static Varargs replaced(Varargs all) {
    byte[] text = bytes(all, 1);
    byte[] pattern = bytes(all, 2);
    LuaValue by = all.arg(3);
    if (!(by instanceof LuaString
        || by instanceof LuaNumber
        || by instanceof LuaTable
        || by.isfunction())) {
      throw BaseFunctions.wrong(all, 3, "string/function/table");
    }
    int most = integer(all, 4, Integer.MAX_VALUE);
    boolean isAnchored = pattern.length > 0 && pattern[0] == '^';
    LuaPattern matcher = new LuaPattern(text, pattern);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int count = 0;
    int at = 0;
    while (count < most) {
      ScriptExecution.current().step();
      int end = matcher.match(at, isAnchored ? 1 : 0);
      if (end >= 0) {
        count++;
        append(out, replacement(matcher, by, at, end));
      }
      if (end > at) {
        at = end;
      } else if (at < text.length) {
        ScriptExecution.current().chargeMemory(2);
        out.write(text[at++]);
      } else {
        break;
      }
      if (isAnchored) {
        break;
      }
    }
    ScriptExecution.current().chargeMemory(text.length);
    if (at < text.length) {
      out.write(text, at, text.length - at);
    }
    return LuaValue.varargsOf(
        ScriptExecution.current().newString(out.toByteArray()), LuaValue.valueOf(count));
  }

  private static void append(ByteArrayOutputStream out, LuaString part) {
    ScriptExecution.current().chargeMemory(2L * part.m_length);
    out.write(part.m_bytes, part.m_offset, part.m_length);
  }

  private static LuaString replacement(LuaPattern matcher, LuaValue by, int start, int end) {
    if (by instanceof LuaString || by instanceof LuaNumber) {
      return filled(matcher, text(by, 1), start, end);
    }
    LuaValue result =
        by instanceof LuaTable
            ? by.get(matcher.capture(0, start, end))
            : by.invoke(LuaValue.varargsOf(captures(matcher, start, end, false))).arg1();
    if (!result.toboolean()) {
      return matcher.part(start, end);
    }
    if (!(result instanceof LuaString || result instanceof LuaNumber)) {
      throw new LuaError("invalid replacement value (a " + result.typename() + ")");
    }
    return text(result, 1);
  }

  private static LuaString filled(LuaPattern matcher, LuaString by, int start, int end) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int i = 0; i < by.m_length; i++) {
      int c = by.luaByte(i);
      if (c != '%' || i + 1 == by.m_length) {
        out.write(c);
        continue;
      }
      int next = by.luaByte(++i);
      if (next == '0') {
        append(out, matcher.part(start, end));
      } else if (next >= '1' && next <= '9') {
        append(out, text(matcher.capture(next - '1', start, end), 1));
      } else {
        out.write(next);
      }
    }
    return ScriptExecution.current().newString(out.toByteArray());
  }
}
