package aitta.server.frontend.redis.script;

import static aitta.server.frontend.redis.script.BaseFunctions.integer;
import static aitta.server.frontend.redis.script.BaseFunctions.table;

import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The Lua library {@code table}. */
final class TableFunctions {
  static final ReadOnlyTable ALL =
      new ReadOnlyTable()
          .add("insert", TableFunctions::insert)
          .add("remove", TableFunctions::remove)
          .add("concat", TableFunctions::join)
          .add("sort", TableFunctions::sort)
          .add("getn", all -> LuaValue.valueOf(table(all, 1).length()))
          .add("maxn", TableFunctions::highest)
          .add("foreach", TableFunctions::each)
          .add("foreachi", TableFunctions::eachElement)
          .seal();

  private TableFunctions() {}

  private static Varargs insert(Varargs all) {

    LuaTable table = table(all, 1);
    int size = table.length();
    if (all.narg() == 2) {
      table.rawset(size + 1, all.arg(2));
    } else if (all.narg() == 3) {
      int at = (int) BaseFunctions.number(all, 2);
      for (int i = Math.max(size + 1, at); i > at; i--) {
        ScriptExecution.current().step();
        table.rawset(i, table.rawget(i - 1));
      }
      table.rawset(at, all.arg(3));
    } else {
      throw new LuaError("wrong number of arguments to 'insert'");
    }
    return LuaValue.NONE;
  }

  private static Varargs remove(Varargs all) {
    LuaTable table = table(all, 1);
    int size = table.length();
    int at = integer(all, 2, size);
    if (size == 0 || at < 1 || at > size) {
      return LuaValue.NONE;
    }
    LuaValue removed = table.rawget(at);
    for (int i = at; i < size; i++) {
      ScriptExecution.current().step();
      table.rawset(i, table.rawget(i + 1));
    }
    table.rawset(size, LuaValue.NIL);
    return removed;
  }

  private static Varargs join(Varargs all) {
    LuaTable table = table(all, 1);
    LuaString between = all.arg(2).isnil() ? LuaValue.valueOf("") : BaseFunctions.text(all, 2);
    int last = all.arg(4).isnil() ? table.length() : integer(all, 4, 0);
    int first = integer(all, 3, 1);
    LuaStringBuilder out = new LuaStringBuilder();
    for (long i = first; i <= last; i++) {
      LuaValue value = table.rawget((int) i);
      if (!(value instanceof LuaString || value instanceof LuaNumber)) {
        throw new LuaError(
            "invalid value (" + value.typename() + ") at index " + i + " in table for 'concat'");
      }
      out.add(value instanceof LuaString text ? text : NumberText.of(value)).discardGarbage();
      if (i < last) {
        out.add(between);
      }
    }
    return out.done();
  }

  /**
   * Implements {@code table.sort} with heapsort. Java's own sort could throw an exception if a
   * script supplies an inconsistent comparator.
   */
  private static Varargs sort(Varargs all) {
    LuaTable table = table(all, 1);
    LuaValue isBefore = all.arg(2);
    int size = table.length();
    for (int i = size / 2; i >= 1; i--) {
      sink(table, i, size, isBefore);
    }
    for (int end = size; end > 1; end--) {
      LuaValue highest = table.rawget(1);
      table.rawset(1, table.rawget(end));
      table.rawset(end, highest);
      sink(table, 1, end - 1, isBefore);
    }
    return LuaValue.NONE;
  }

  private static void sink(LuaTable heap, int from, int size, LuaValue isBefore) {
    for (int at = from; 2L * at <= size; ) {
      int child = 2 * at;
      if (child < size && isBefore(heap.rawget(child), heap.rawget(child + 1), isBefore)) {
        child++;
      }
      LuaValue value = heap.rawget(at);
      if (!isBefore(value, heap.rawget(child), isBefore)) {
        return;
      }
      heap.rawset(at, heap.rawget(child));
      heap.rawset(child, value);
      at = child;
    }
  }

  private static boolean isBefore(LuaValue one, LuaValue other, LuaValue order) {
    ScriptExecution.current().step();
    if (!order.isnil()) {
      return order.call(one, other).toboolean();
    }
    return one instanceof LuaString a && other instanceof LuaString b
        ? StringFunctions.compare(a, b) < 0
        : one.lt_b(other);
  }

  private static Varargs highest(Varargs all) {
    double highest = 0;
    LuaTable table = table(all, 1);
    for (Varargs next = table.next(LuaValue.NIL); !next.isnil(1); next = table.next(next.arg1())) {
      ScriptExecution.current().step();
      highest = next.arg1() instanceof LuaNumber at ? Math.max(highest, at.todouble()) : highest;
    }
    return LuaValue.valueOf(highest);
  }

  private static Varargs each(Varargs all) {
    LuaTable table = table(all, 1);
    for (Varargs next = table.next(LuaValue.NIL); !next.isnil(1); next = table.next(next.arg1())) {
      LuaValue result = all.arg(2).call(next.arg1(), next.arg(2));
      if (!result.isnil()) {
        return result;
      }
    }
    return LuaValue.NONE;
  }

  private static Varargs eachElement(Varargs all) {
    LuaTable table = table(all, 1);
    for (int i = 1; i <= table.length(); i++) {
      LuaValue result = all.arg(2).call(LuaValue.valueOf(i), table.rawget(i));
      if (!result.isnil()) {
        return result;
      }
    }
    return LuaValue.NONE;
  }
}
