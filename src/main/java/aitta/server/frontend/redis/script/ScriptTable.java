package aitta.server.frontend.redis.script;

import org.jspecify.annotations.Nullable;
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
  private static final int ARRAY_SLOT_BYTES = 4;

  /** A bucket, and on average less than one entry and one link. */
  private static final int HASH_SLOT_BYTES = 48;

  private int constructedLength;
  private @Nullable Object lastMark;

  ScriptTable() {}

  /** Creates a table with room for that many array elements and other entries. */
  ScriptTable(int elements, int entries) {
    super(elements, entries);
  }

  /** Creates a table with one entry, which is how Lua represents an error or a status reply. */
  static ScriptTable of(String name, LuaValue value) {
    ScriptTable table = new ScriptTable();
    table.rawset(name, value);
    return table;
  }

  /** Returns the memory of the table's slots in bytes, including those that are no longer used. */
  long slotBytes() {
    return (long) ARRAY_SLOT_BYTES * getArrayLength() + (long) HASH_SLOT_BYTES * getHashLength();
  }

  /** Marks the table as reached by a {@link LiveMemory}, and returns whether that is new. */
  boolean mark(Object token) {
    boolean isNew = lastMark != token;
    lastMark = token;
    return isNew;
  }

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
