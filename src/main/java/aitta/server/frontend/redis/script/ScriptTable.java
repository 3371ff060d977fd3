package aitta.server.frontend.redis.script;

import org.luaj.vm2.LuaInteger;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;

/**
 * A Lua table that computes its length as Lua 5.1 does.
 *
 * <p>If an array contains nil, the language allows any index that is followed by nil to count as
 * the length (Lua 5.1 reference manual, section 2.5.5). Scripts nevertheless rely on the choice
 * that the reference interpreter makes: {@code unpack({1, nil, 3})} returns three values in that
 * interpreter, but only one value in LuaJ.
 */
final class ScriptTable extends LuaTable {
  private int constructedLength;

  /**
   * Records the number of array elements in the table constructor, including nil elements. For
   * {@code {1, nil, 3}}, the number is 3.
   */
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
