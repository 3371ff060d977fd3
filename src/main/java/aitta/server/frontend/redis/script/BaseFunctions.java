package aitta.server.frontend.redis.script;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/**
 * The global functions and library tables that every Lua script can use, and the argument checks
 * that the libraries share.
 */
final class BaseFunctions {
  /** The maximum number of values that {@code unpack} returns, as in Lua 5.1. */
  private static final int MAX_RESULTS = 8_000;

  private static final LuaString METATABLE = LuaValue.valueOf("__metatable");
  private static final LuaString TOSTRING = LuaValue.valueOf("__tostring");
  private static final LuaValue NEXT_ELEMENT =
      ReadOnlyTable.function("next", BaseFunctions::nextElement);

  static final ReadOnlyTable ALL =
      new ReadOnlyTable()
          .add("_VERSION", LuaValue.valueOf("Lua 5.1"))
          .add("redis", RedisFunctions.ALL)
          .add("string", StringFunctions.ALL)
          .add("table", TableFunctions.ALL)
          .add("math", MathFunctions.ALL)
          .add("bit", BitFunctions.ALL)
          .add("cjson", JsonFunctions.ALL)
          .add("cmsgpack", MessagePackFunctions.ALL)
          .add("struct", StructFunctions.ALL)
          .add("os", new ReadOnlyTable().add("clock", all -> seconds()).seal())
          .add("assert", BaseFunctions::check)
          .add("error", BaseFunctions::fail)
          .add("pcall", all -> attempt(all.arg1(), all.subargs(2), null))
          .add("xpcall", all -> attempt(all.arg1(), LuaValue.NONE, all.arg(2)))
          .add("type", all -> LuaValue.valueOf(any(all, 1).typename()))
          .add("tostring", all -> text(any(all, 1)))
          .add("tonumber", BaseFunctions::number)
          .add("next", all -> table(all, 1).next(all.arg(2)))
          .add("pairs", BaseFunctions::pairs)
          .add("ipairs", BaseFunctions::elements)
          .add("select", BaseFunctions::select)
          .add("unpack", BaseFunctions::unpack)
          .add("rawequal", all -> LuaValue.valueOf(all.arg1().raweq(all.arg(2))))
          .add("rawget", all -> table(all, 1).rawget(all.arg(2)))
          .add("rawset", BaseFunctions::set)
          .add("getmetatable", BaseFunctions::metatable)
          .add("setmetatable", BaseFunctions::setMetatable)
          .add("collectgarbage", all -> LuaValue.valueOf(0))
          .add("gcinfo", all -> LuaValue.valueOf(0))
          .add("loadstring", BaseFunctions::load)
          .add("load", BaseFunctions::load)
          .seal();

  private BaseFunctions() {}

  private static LuaValue seconds() {
    return LuaValue.valueOf(System.nanoTime() / 1e9);
  }

  static LuaValue any(Varargs all, int at) {
    if (all.narg() < at) {
      throw new BadArgumentException(at, "value expected");
    }
    return all.arg(at);
  }

  static LuaTable table(Varargs all, int at) {
    if (all.arg(at) instanceof LuaTable table) {
      return table;
    }
    throw wrong(all, at, "table");
  }

  static BadArgumentException wrong(Varargs all, int at, String expected) {
    String got = all.narg() < at ? "no value" : all.arg(at).typename();
    return new BadArgumentException(at, expected + " expected, got " + got);
  }

  /** Returns an argument as a string. A number is converted, as in Lua. */
  static LuaString text(Varargs all, int at) {
    LuaValue value = all.arg(at);
    if (value instanceof LuaString text) {
      return text;
    }
    if (value instanceof LuaNumber) {
      return NumberText.of(value);
    }
    throw wrong(all, at, "string");
  }

  static double number(Varargs all, int at) {
    LuaValue number = NumberText.parse(all.arg(at));
    if (number.isnil()) {
      throw wrong(all, at, "number");
    }
    return number.todouble();
  }

  static int integer(Varargs all, int at, int usual) {
    return all.arg(at).isnil() ? usual : (int) number(all, at);
  }

  /** Converts a value to a string as Lua's {@code tostring} does, honoring {@code __tostring}. */
  static LuaValue text(LuaValue value) {
    LuaValue own = value.metatag(TOSTRING);
    if (!own.isnil()) {
      return own.call(value);
    }
    return value instanceof LuaString
        ? value
        : value instanceof LuaNumber ? NumberText.of(value) : LuaValue.valueOf(value.tojstring());
  }

  private static Varargs check(Varargs all) {
    if (any(all, 1).toboolean()) {
      return all;
    }
    LuaValue message = all.arg(2).isnil() ? LuaValue.valueOf("assertion failed!") : text(all, 2);
    throw new ScriptError(LuaValue.valueOf(ScriptExecution.current().where(1)).concat(message));
  }

  private static Varargs fail(Varargs all) {
    LuaValue error = all.arg1();
    throw new ScriptError(
        error instanceof LuaString text
            ? LuaValue.valueOf(ScriptExecution.current().where(integer(all, 2, 1))).concat(text)
            : error);
  }

  private static Varargs attempt(LuaValue work, Varargs arguments, @Nullable LuaValue handler) {
    ScriptExecution run = ScriptExecution.current();
    int frame = run.enter();
    try {
      return LuaValue.varargsOf(LuaValue.TRUE, ScriptError.guard(() -> work.invoke(arguments)));
    } catch (LuaError e) {
      LuaValue error = ScriptError.valueOf(e);
      if (handler != null) {
        return LuaValue.varargsOf(LuaValue.FALSE, handler.invoke(error));
      }
      boolean isReply = error instanceof LuaTable && error.rawget(ScriptError.ERR).isstring();
      return LuaValue.varargsOf(LuaValue.FALSE, isReply ? error.rawget(ScriptError.ERR) : error);
    } finally {
      run.leave(frame);
    }
  }

  private static Varargs number(Varargs all) {
    int base = integer(all, 2, 10);
    return base == 10 ? NumberText.parse(any(all, 1)) : NumberText.parse(text(all, 1), base);
  }

  private static Varargs pairs(Varargs all) {
    return LuaValue.varargsOf(ALL.rawget("next"), table(all, 1), LuaValue.NIL);
  }

  private static Varargs nextElement(Varargs all) {
    int at = all.arg(2).toint() + 1;
    LuaValue value = table(all, 1).rawget(at);
    return value.isnil() ? LuaValue.NIL : LuaValue.varargsOf(LuaValue.valueOf(at), value);
  }

  private static Varargs elements(Varargs all) {
    return LuaValue.varargsOf(NEXT_ELEMENT, table(all, 1), LuaValue.valueOf(0));
  }

  private static Varargs select(Varargs all) {
    if (all.arg1() instanceof LuaString text && text.tojstring().equals("#")) {
      return LuaValue.valueOf(all.narg() - 1);
    }
    int at = (int) number(all, 1);
    int from = at < 0 ? all.narg() + at : at;
    if (from < 1) {
      throw new BadArgumentException(1, "index out of range");
    }
    // A copy is returned, because a view would keep the skipped values reachable but unmeasured.
    LuaValue[] rest = new LuaValue[(int) Math.max(0, (long) all.narg() - from)];
    Arrays.setAll(rest, i -> all.arg(from + 1 + i));
    return LuaValue.varargsOf(rest);
  }

  private static Varargs unpack(Varargs all) {
    LuaTable table = table(all, 1);
    long from = integer(all, 2, 1);
    long to = all.arg(3).isnil() ? table.length() : integer(all, 3, 0);
    if (to - from >= MAX_RESULTS) {
      throw new LuaError("too many results to unpack");
    }
    LuaValue[] values = new LuaValue[(int) Math.max(0, to - from + 1)];
    for (int i = 0; i < values.length; i++) {
      values[i] = table.rawget((int) from + i);
    }
    return LuaValue.varargsOf(values);
  }

  private static Varargs set(Varargs all) {

    table(all, 1).rawset(all.arg(2), all.arg(3));
    return all.arg1();
  }

  private static Varargs metatable(Varargs all) {
    LuaValue metatable = any(all, 1).getmetatable();
    if (metatable == null) {
      return LuaValue.NIL;
    }
    LuaValue shown = metatable.rawget(METATABLE);
    return shown.isnil() ? metatable : shown;
  }

  private static Varargs setMetatable(Varargs all) {
    LuaTable table = table(all, 1);
    LuaValue metatable = table.getmetatable();
    if (metatable != null && !metatable.rawget(METATABLE).isnil()) {
      throw new LuaError("cannot change a protected metatable");
    }
    return table.setmetatable(all.arg(2).isnil() ? null : table(all, 2));
  }

  private static Varargs load(Varargs all) {
    if (!(all.arg1() instanceof LuaString text)) {
      throw wrong(all, 1, "string");
    }
    try {
      String name = all.arg(2).optjstring("string");
      return new LuaClosure(
          LuaScripts.compile(LuaReplies.bytes(text), name), ScriptExecution.current().globals());
    } catch (LuaError e) {
      return LuaValue.varargsOf(LuaValue.NIL, ScriptError.valueOf(e));
    }
  }
}
