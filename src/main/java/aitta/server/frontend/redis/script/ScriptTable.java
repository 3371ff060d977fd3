package aitta.server.frontend.redis.script;

import org.luaj.vm2.LuaInteger;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;

/**
 * A table whose length is found as in Lua 5.1.
 *
 * <p>If a table has holes, the language allows any border as its length (Lua 5.1 reference manual,
 * section 2.5.5). Scripts nevertheless rely on the choice that the reference interpreter makes:
 * {@code unpack({1, nil, 3})} returns three values there, and one in LuaJ.
 */
final class ScriptTable extends LuaTable {
  private int constructedLength;

  /** Records how many positional values, nil included, the table's constructor listed. */
  void constructedWith(int length) {
    constructedLength = length;
  }

  @Override
  public int rawlen() {
    long present = 0;
    long absent = Math.max(1, constructedLength);
    while (isPresent(absent)) {
      present = absent;
      absent = absent == constructedLength ? absent + 1 : 2 * absent;
    }
    while (absent - present > 1) {
      long middle = (present + absent) / 2;
      if (isPresent(middle)) {
        present = middle;
      } else {
        absent = middle;
      }
    }
    return (int) present;
  }

  private boolean isPresent(long index) {
    return index <= Integer.MAX_VALUE && !rawget((int) index).isnil();
  }

  /** Ignores {@code __len}, which Lua 5.1 does not apply to tables. */
  @Override
  public int length() {
    return rawlen();
  }

  @Override
  public LuaValue len() {
    return LuaInteger.valueOf(rawlen());
  }
}
