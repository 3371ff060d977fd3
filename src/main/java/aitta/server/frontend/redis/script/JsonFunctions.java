package aitta.server.frontend.redis.script;

import java.util.HexFormat;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaUserdata;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The Lua library {@code cjson}, which encodes and decodes JSON. */
final class JsonFunctions {
  static final int MAX_DEPTH = 1_000;
  static final LuaValue NULL = new LuaUserdata("userdata: (nil)");

  private static final int DIGITS = 14;

  static final ReadOnlyTable ALL =
      new ReadOnlyTable()
          .add("null", NULL)
          .add("encode", all -> encode(BaseFunctions.any(all, 1)))
          .add("decode", all -> new JsonReader(BaseFunctions.text(all, 1)).read())
          .add("encode_sparse_array", JsonFunctions::allowGaps)
          .add("encode_keep_buffer", all -> all) // a no-op: no buffer is kept
          .seal();

  private JsonFunctions() {}

  private static Varargs allowGaps(Varargs all) {
    ScriptExecution.current().allowSparseArrays(all.arg1().toboolean());
    return all;
  }

  private static LuaValue encode(LuaValue value) {
    LuaStringBuilder out = new LuaStringBuilder();
    write(value, out, 0);
    return out.done();
  }

  private static void write(LuaValue value, LuaStringBuilder out, int depth) {
    ScriptExecution.current().step();
    out.discardGarbage();
    if (value instanceof LuaString text) {
      write(text, out);
    } else if (value instanceof LuaNumber) {
      double number = value.todouble();
      if (Double.isNaN(number) || Double.isInfinite(number)) {
        throw new LuaError("Cannot serialise number: must not be NaN or Inf");
      }
      out.add(NumberText.general(number, DIGITS));
    } else if (value.isboolean()) {
      out.add(value.toboolean() ? "true" : "false");
    } else if (value.isnil() || value == NULL) {
      out.add("null");
    } else if (value instanceof LuaTable table) {
      if (depth == MAX_DEPTH) {
        throw new LuaError("Cannot serialise, excessive depth (" + (MAX_DEPTH + 1) + ")");
      }
      write(table, out, depth + 1);
    } else {
      throw new LuaError("Cannot serialise " + value.typename() + ": type not supported");
    }
  }

  private static void write(LuaTable table, LuaStringBuilder out, int depth) {
    int size = sizeOf(table);
    if (size > 0) {
      for (int i = 1; i <= size; i++) {
        out.add(i == 1 ? "[" : ",");
        write(table.rawget(i), out, depth);
      }
      out.add("]");
      return;
    }
    String before = "{";
    for (Varargs next = table.next(LuaValue.NIL); !next.isnil(1); next = table.next(next.arg1())) {
      out.add(before);
      if (!(next.arg1() instanceof LuaString || next.arg1() instanceof LuaNumber)) {
        throw new LuaError("Cannot serialise table: table key must be a number or string");
      }
      write(BaseFunctions.text(next, 1), out);
      out.add(":");
      write(next.arg(2), out, depth);
      before = ",";
    }
    out.add(before.equals("{") ? "{}" : "}");
  }

  /**
   * Returns the table's highest index if it is to be encoded as a JSON array, or 0 if it is to be
   * encoded as an object.
   */
  private static int sizeOf(LuaTable table) {
    double highest = 0;
    int count = 0;
    for (Varargs next = table.next(LuaValue.NIL); !next.isnil(1); next = table.next(next.arg1())) {
      ScriptExecution.current().step();
      double at = next.arg1() instanceof LuaNumber number ? number.todouble() : 0;
      if (at < 1 || at != Math.rint(at)) {
        return 0;
      }
      highest = Math.max(highest, at);
      count++;
    }
    if (highest > 10 && highest > 2.0 * count) {
      if (ScriptExecution.current().allowsSparseArrays()) {
        return 0;
      }
      throw new LuaError("Cannot serialise table: excessively sparse array");
    }
    return (int) highest;
  }

  private static void write(LuaString text, LuaStringBuilder out) {
    out.add("\"");
    for (int i = 0; i < text.m_length; i++) {
      int c = text.luaByte(i);
      switch (c) {
        case '"', '\\', '/' -> out.add('\\').add(c);
        case '\b' -> out.add("\\b");
        case '\t' -> out.add("\\t");
        case '\n' -> out.add("\\n");
        case '\f' -> out.add("\\f");
        case '\r' -> out.add("\\r");
        default -> {
          if (c < ' ' || c == 127) {
            out.add("\\u00").add(HexFormat.of().toHexDigits((byte) c)).discardGarbage();
          } else {
            out.add(c);
          }
        }
      }
    }
    out.add("\"");
  }
}
