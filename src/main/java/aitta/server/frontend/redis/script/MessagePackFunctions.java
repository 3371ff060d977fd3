package aitta.server.frontend.redis.script;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The Lua library {@code cmsgpack}, which encodes and decodes MessagePack. */
final class MessagePackFunctions {
  private static final int MAX_DEPTH = 16; // deeper tables are encoded as nil, as in Redis
  private static final int MAX_READ_DEPTH = 200;

  static final ReadOnlyTable ALL =
      new ReadOnlyTable()
          .add("pack", MessagePackFunctions::pack)
          .add("unpack", all -> new Reader(all).read(Integer.MAX_VALUE, false))
          .add("unpack_one", all -> new Reader(all).from(all, 2).read(1, true))
          .add(
              "unpack_limit",
              all -> new Reader(all).from(all, 3).read(BaseFunctions.integer(all, 2, 1), true))
          .seal();

  private MessagePackFunctions() {}

  private static Varargs pack(Varargs all) {
    if (all.narg() == 0) {
      throw new BadArgumentException(0, "MessagePack pack needs input.");
    }
    LuaStringBuilder out = new LuaStringBuilder();
    for (int i = 1; i <= all.narg(); i++) {
      write(all.arg(i), out, 0);
    }
    return out.done();
  }

  private static void write(LuaValue value, LuaStringBuilder out, int depth) {
    ScriptExecution.current().step();
    out.discardGarbage();
    if (value instanceof LuaString text) {
      head(out, text.m_length, 0xa0, 32, 0xd9);
      out.add(text);
    } else if (value instanceof LuaNumber) {
      write(value.todouble(), out);
    } else if (value.isboolean()) {
      out.add(value.toboolean() ? 0xc3 : 0xc2);
    } else if (value instanceof LuaTable table && depth < MAX_DEPTH) {
      write(table, out, depth + 1);
    } else {
      out.add(0xc0);
    }
  }

  /**
   * Writes the shortest MessagePack header for a string, array or map of the given size.
   *
   * @param small the type byte of the one-byte form, which holds sizes below {@code limit}
   * @param next the type byte of the next larger form
   */
  private static void head(LuaStringBuilder out, int size, int small, int limit, int next) {
    if (size < limit) {
      out.add(small | size);
    } else if (size < 0x100 && next == 0xd9) {
      out.add(next).add(size);
    } else {
      boolean isShort = size < 0x10000;
      int type = next == 0xd9 ? 0xda : next;
      out.add(isShort ? type : type + 1).add(size, isShort ? 2 : 4, false);
    }
  }

  private static void write(double number, LuaStringBuilder out) {
    long whole = (long) number;
    if (whole != number || whole == Long.MAX_VALUE) {
      if ((float) number == number) {
        out.add(0xca).add(Float.floatToIntBits((float) number), 4, false);
      } else {
        out.add(0xcb).add(Double.doubleToLongBits(number), 8, false);
      }
    } else if (whole >= -32 && whole < 128) {
      out.add((int) whole & 0xff);
    } else {
      long size = whole < 0 ? Math.min(~whole, 1L << 32) << 1 : whole;
      int power = size < 1L << 8 ? 0 : size < 1L << 16 ? 1 : size < 1L << 32 ? 2 : 3;
      out.add((whole < 0 ? 0xd0 : 0xcc) + power).add(whole, 1 << power, false);
    }
  }

  private static void write(LuaTable table, LuaStringBuilder out, int depth) {
    int count = 0;
    double highest = 0;
    boolean isArray = true;
    for (Varargs next = table.next(LuaValue.NIL); !next.isnil(1); next = table.next(next.arg1())) {
      ScriptExecution.current().step();
      count++;
      double at = next.arg1() instanceof LuaNumber number ? number.todouble() : 0;
      isArray &= at >= 1 && at == Math.rint(at);
      highest = Math.max(highest, at);
    }
    if (isArray && highest == count) {
      head(out, count, 0x90, 16, 0xdc);
      for (int i = 1; i <= count; i++) {
        write(table.rawget(i), out, depth);
      }
      return;
    }
    head(out, count, 0x80, 16, 0xde);
    for (Varargs next = table.next(LuaValue.NIL); !next.isnil(1); next = table.next(next.arg1())) {
      write(next.arg1(), out, depth);
      write(next.arg(2), out, depth);
    }
  }

  private static final class Reader {
    private final byte[] data;
    private int at;
    private int depth;

    Reader(Varargs all) {
      data = LuaReplies.bytes(BaseFunctions.text(all, 1));
    }

    Reader from(Varargs all, int argument) {
      at = BaseFunctions.integer(all, argument, 0);
      if (at < 0 || at > data.length) {
        throw new LuaError(
            "Start offset " + at + " greater than input length " + data.length + ".");
      }
      return this;
    }

    /**
     * Decodes up to {@code limit} values. If {@code includeOffset} is true, the result starts with
     * the offset of the next unread value, or with -1 if the input is exhausted.
     */
    Varargs read(int limit, boolean includeOffset) {
      List<LuaValue> values = new ArrayList<>();
      while (at < data.length && values.size() < limit) {
        values.add(value());
      }
      if (includeOffset) {
        values.add(0, LuaValue.valueOf(at == data.length ? -1 : at));
      }
      return LuaValue.varargsOf(values.toArray(LuaValue[]::new));
    }

    private long number(int size) {
      if (size > data.length - at) {
        throw new LuaError("Missing bytes in input.");
      }
      at += size;
      return StructFunctions.number(data, at - size, size, false);
    }

    private LuaValue value() {
      ScriptExecution.current().step();
      int type = (int) number(1);
      if (type < 0x80 || type >= 0xe0) {
        return LuaValue.valueOf((byte) type);
      }
      if (type < 0xc0) {
        return type < 0x90 ? map(type & 15) : type < 0xa0 ? array(type & 15) : text(type & 31);
      }
      return switch (type) {
        case 0xc0 -> LuaValue.NIL;
        case 0xc2 -> LuaValue.FALSE;
        case 0xc3 -> LuaValue.TRUE;
        case 0xca -> LuaValue.valueOf(Float.intBitsToFloat((int) number(4)));
        case 0xcb -> LuaValue.valueOf(Double.longBitsToDouble(number(8)));
        case 0xcc, 0xcd, 0xce, 0xcf ->
            LuaValue.valueOf(StructFunctions.unsigned(number(1 << type - 0xcc)));
        case 0xd0, 0xd1, 0xd2, 0xd3 -> {
          int size = 1 << type - 0xd0;
          int unused = 64 - 8 * size;
          yield LuaValue.valueOf((double) (number(size) << unused >> unused));
        }
        case 0xd9, 0xda, 0xdb -> text(number(1 << type - 0xd9));
        case 0xc4, 0xc5, 0xc6 -> text(number(1 << type - 0xc4));
        case 0xdc, 0xdd -> array(number(2 << type - 0xdc));
        case 0xde, 0xdf -> map(number(2 << type - 0xde));
        default -> throw new LuaError("Bad data format in input.");
      };
    }

    private LuaValue text(long size) {
      if (size > data.length - at) {
        throw new LuaError("Missing bytes in input.");
      }
      at += (int) size;
      return LuaString.valueUsing(Arrays.copyOfRange(data, at - (int) size, at));
    }

    private void enter() {
      if (++depth > MAX_READ_DEPTH) {
        throw new LuaError("too many nested values");
      }
    }

    private LuaTable array(long size) {
      enter();
      LuaTable all = new ScriptTable();
      for (int i = 1; i <= size; i++) {
        all.rawset(i, value());
      }
      depth--;
      return all;
    }

    private LuaTable map(long size) {
      enter();
      LuaTable all = new ScriptTable();
      for (long i = 0; i < size; i++) {
        LuaValue name = value();
        LuaValue value = value();
        if (name.isnil()) {
          throw new LuaError("Bad data format in input.");
        }
        all.rawset(name, value);
      }
      depth--;
      return all;
    }
  }
}
