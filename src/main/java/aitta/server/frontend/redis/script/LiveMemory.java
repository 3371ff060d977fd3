package aitta.server.frontend.redis.script;

import aitta.core.strong.row.Meter;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.UpValue;
import org.luaj.vm2.Varargs;

/**
 * Adds up the memory of the Lua values that are reachable from a set of roots, like the mark phase
 * of a garbage collector. The sizes are those of a JVM with compressed references. The libraries,
 * which all scripts share, count as nothing. Each instance makes one measurement.
 */
final class LiveMemory {
  private static final int REFERENCE_BYTES = 4;
  private static final int NUMBER_BYTES = 24;
  static final int STRING_BYTES = 32;
  static final int ARRAY_BYTES = 24;
  private static final int OBJECT_BYTES = 48;

  /** A shorter string counts once per reference, which costs less than remembering it. */
  private static final int SHARED_FROM_BYTES = 64;

  private final Meter meter;
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<LuaValue> unvisited = new ArrayDeque<>();
  private final Object token = new Object(); // marks the tables that have been reached
  private long bytes;
  private int steps;

  /** Creates a measurement that obeys the meter's time limit. */
  LiveMemory(Meter meter) {
    this.meter = meter;
  }

  void addAll(LuaValue @Nullable [] values) {
    for (int i = 0; values != null && i < values.length; i++) {
      bytes += REFERENCE_BYTES;
      add(values[i]);
    }
  }

  void addAll(@Nullable Varargs values) {
    int count = values == null ? 0 : values.narg();
    for (int i = 1; values != null && i <= count; i++) {
      bytes += REFERENCE_BYTES;
      add(values.arg(i));
    }
  }

  void add(@Nullable LuaValue value) {
    if (++steps % 1024 == 0) {
      meter.checkTime();
    }
    if (value instanceof LuaNumber) {
      bytes += NUMBER_BYTES;
    } else if (value instanceof LuaString text) {
      // A substring may share the array of a longer string.
      boolean isNew = text.m_bytes.length < SHARED_FROM_BYTES || seen.add(text.m_bytes);
      bytes += STRING_BYTES + (isNew ? ARRAY_BYTES + (long) text.m_bytes.length : 0);
    } else if (value instanceof ScriptTable table) {
      if (table.mark(token)) {
        unvisited.push(table);
      }
    } else if (value instanceof LuaClosure || value instanceof StringFunctions.Matches) {
      if (seen.add(value)) {
        unvisited.push(value);
      }
    }
  }

  /** Returns the memory of the roots and of all that they refer to, in bytes. */
  long total() {
    while (!unvisited.isEmpty()) {
      LuaValue value = unvisited.pop();
      bytes += OBJECT_BYTES;
      if (value instanceof ScriptTable table) {
        visit(table);
      } else if (value instanceof LuaClosure function) {
        visit(function.p);
        for (UpValue variable : function.upValues) {
          bytes += OBJECT_BYTES;
          add(variable == null ? null : variable.getValue());
        }
      } else {
        bytes += ((StringFunctions.Matches) value).bytes();
      }
    }
    return bytes;
  }

  private void visit(ScriptTable table) {
    bytes += table.slotBytes();
    add(table.getmetatable());
    int index = 0;
    for (Varargs next = table.next(LuaValue.NIL); !next.isnil(1); next = table.next(next.arg1())) {
      LuaValue key = next.arg1();
      // The key of an array element is not stored.
      if (!(key instanceof LuaNumber && key.todouble() == ++index)) {
        add(key);
      }
      add(next.arg(2));
    }
  }

  private void visit(Prototype code) {
    if (seen.add(code)) {
      // Each instruction is stored twice, and once more as its line number.
      bytes += 3L * Integer.BYTES * code.code.length;
      bytes += OBJECT_BYTES * (6L + 2L * code.locvars.length + 2L * code.upvalues.length);
      add(code.source);
      addAll(code.k);
      for (var variable : code.locvars) {
        add(variable.varname);
      }
      for (Prototype nested : code.p) {
        visit(nested);
      }
    }
  }
}
