package aitta.server.frontend.redis.script;

import java.util.function.Function;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.VarArgFunction;

/**
 * A table of Lua library functions. All scripts use the same table, so it rejects changes after
 * {@link #seal} has been called. The library {@code table} changes a table only through {@code
 * rawset}.
 */
final class ReadOnlyTable extends LuaTable {
  private boolean isSealed;

  /** Creates a library function that checks the script's limits on every call. */
  static LuaValue function(String called, Function<Varargs, Varargs> work) {
    return new VarArgFunction() {
      @Override
      public Varargs invoke(Varargs arguments) {
        try {
          return ScriptExecution.current().callLibrary(work, arguments);
        } catch (BadArgumentException e) {
          throw new LuaError(e.of(called));
        }
      }

      @Override
      public String tojstring() {
        return "function: builtin: " + called;
      }
    };
  }

  ReadOnlyTable add(String name, Function<Varargs, Varargs> work) {
    return add(name, function(name, work));
  }

  ReadOnlyTable add(String name, LuaValue value) {
    rawset(valueOf(name), value);
    return this;
  }

  ReadOnlyTable seal() {
    isSealed = true;
    return this;
  }

  private void check() {
    if (isSealed) {
      throw error();
    }
  }

  static RuntimeException error() {
    return new LuaError("Attempt to modify a readonly table");
  }

  @Override
  public void rawset(int key, LuaValue value) {
    check();
    super.rawset(key, value);
  }

  @Override
  public void rawset(LuaValue key, LuaValue value) {
    check();
    super.rawset(key, value);
  }

  @Override
  public LuaValue setmetatable(LuaValue metatable) {
    throw error();
  }
}
