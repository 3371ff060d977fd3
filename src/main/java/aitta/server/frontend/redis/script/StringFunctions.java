package aitta.server.frontend.redis.script;

import static aitta.server.frontend.redis.script.BaseFunctions.integer;
import static aitta.server.frontend.redis.script.BaseFunctions.text;

import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.VarArgFunction;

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
    return LuaString.valueUsing(text);
  }

  private static Varargs reversed(Varargs all) {
    byte[] text = bytes(all, 1);
    byte[] reversed = new byte[text.length];
    for (int i = 0; i < text.length; i++) {
      reversed[i] = text[text.length - 1 - i];
    }
    return LuaString.valueUsing(reversed);
  }

  private static Varargs repeated(Varargs all) {
    LuaString text = text(all, 1);
    long size = (long) text.m_length * Math.max(0, integer(all, 2, 0));
    ScriptExecution.current().checkBefore(size);
    byte[] repeated = new byte[Math.toIntExact(size)];
    for (int at = 0; at < repeated.length; at += text.m_length) {
      text.copyInto(0, repeated, at, text.m_length);
    }
    return LuaString.valueUsing(repeated);
  }

  private static Varargs codes(Varargs all) {
    LuaString text = text(all, 1);
    int first = integer(all, 2, 1);
    int from = toIndex(first, text.m_length);
    int last = integer(all, 3, first);
    int to = last < 0 ? text.m_length + last + 1 : Math.min(last, text.m_length);
    int count = from < to ? to - from : 0;
    ScriptExecution.current().checkBefore((long) Long.BYTES * count);
    LuaValue[] codes = new LuaValue[count];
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
    return LuaString.valueUsing(text);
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
    ScriptExecution.current().meter().poll(part.length);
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
    return new Matches(bytes(all, 1), bytes(all, 2));
  }

  /** The iterator that {@code string.gmatch} returns. */
  static final class Matches extends VarArgFunction {
    private final byte[] text;
    private final byte[] pattern;
    private int next;

    Matches(byte[] text, byte[] pattern) {
      this.text = text;
      this.pattern = pattern;
    }

    /** Returns the size of the copies that the iterator keeps. */
    long bytes() {
      return (long) text.length + pattern.length;
    }

    @Override
    public Varargs invoke(Varargs ignored) {
      return ScriptExecution.current().callLibrary(self -> nextMatch(), this);
    }

    private Varargs nextMatch() {
      LuaPattern matcher = new LuaPattern(text, pattern);
      for (int i = next; i <= text.length; i++) {
        ScriptExecution.current().step();
        int end = matcher.match(i, 0);
        if (end >= 0) {
          next = end == i ? end + 1 : end;
          return LuaValue.varargsOf(captures(matcher, i, end, false));
        }
      }
      next = text.length + 1;
      return LuaValue.NIL;
    }

    @Override
    public String tojstring() {
      return "function: builtin: next";
    }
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
    boolean callsBack = !by.isstring();
    if (callsBack) { // A measurement of the live memory during a callback would miss the copies.
      ScriptExecution.current().meter().keep((long) text.length + pattern.length);
    }
    LuaStringBuilder out = new LuaStringBuilder();
    int count = 0;
    int at = 0;
    while (count < most) {
      ScriptExecution.current().step();
      int end = matcher.match(at, isAnchored ? 1 : 0);
      if (end >= 0) {
        count++;
        if (callsBack) {
          out.add(replacement(matcher, by, at, end));
        } else {
          fill(out, matcher, text(by, 1), at, end);
          out.discardGarbage();
        }
      }
      if (end > at) {
        at = end;
      } else if (at < text.length) {
        out.add(text[at++]);
      } else {
        break;
      }
      if (isAnchored) {
        break;
      }
    }

    if (at < text.length) {
      out.add(text, at, text.length - at);
    }
    return LuaValue.varargsOf(out.done(), LuaValue.valueOf(count));
  }

  private static LuaString replacement(LuaPattern matcher, LuaValue by, int start, int end) {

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

  private static void fill(
      LuaStringBuilder out, LuaPattern matcher, LuaString by, int start, int end) {
    ScriptExecution.current().meter().poll(by.m_length);
    for (int i = 0; i < by.m_length; i++) {
      int c = by.luaByte(i);
      if (c != '%' || i + 1 == by.m_length) {
        out.add(c);
        continue;
      }
      int next = by.luaByte(++i);
      if (next == '0') {
        out.add(matcher.part(start, end));
      } else if (next >= '1' && next <= '9') {
        out.add(text(matcher.capture(next - '1', start, end), 1));
      } else {
        out.add(next);
      }
    }
  }
}
