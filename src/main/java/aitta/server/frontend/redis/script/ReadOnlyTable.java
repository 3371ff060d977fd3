package aitta.server.frontend.redis.script;

import java.util.function.Function;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.VarArgFunction;

/**
 * A table of Lua library functions. All scripts use the same table, so it rejects changes after
 * {@link #seal} has been called.
 */
final class ReadOnlyTable extends LuaTable {
  private boolean isSealed;

  /** Adds a library function that checks the script's limits on every call. */
  ReadOnlyTable add(String called, Function<Varargs, Varargs> work) {
    rawset(
        valueOf(called),
        new VarArgFunction() {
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
        });
    return this;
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

  @Override
  public LuaValue remove(int at) {
    throw error();
  }

  @Override
  public void insert(int at, LuaValue value) {
    throw error();
  }

  @Override
  public void sort(LuaValue comparator) {
    throw error();
  }

  @Override
  public void presize(int size) {
    check();
  }
}
