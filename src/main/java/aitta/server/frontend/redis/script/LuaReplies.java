package aitta.server.frontend.redis.script;

import aitta.server.frontend.redis.protocol.EncodedReply;
import aitta.server.frontend.redis.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** Converts between RESP replies and Lua values by Redis's conversion rules. */
final class LuaReplies {
  private static final int MAX_DEPTH = 100;
  private static final LuaString OK = LuaValue.valueOf("ok");

  private LuaReplies() {}

  /** Converts a script's return value to a reply. */
  static Reply of(LuaValue value) {
    return of(value, 0);
  }

  private static Reply of(LuaValue value, int depth) {
    ScriptExecution.current().step();
    if (depth > MAX_DEPTH) {
      return Reply.error("ERR reached lua stack limit");
    }
    if (value instanceof LuaString text) {

      return Reply.of(bytes(text));
    }
    if (value instanceof LuaNumber) {
      return Reply.of((long) value.todouble());
    }
    if (value.isboolean()) {
      return value.toboolean() ? Reply.of(1) : Reply.NIL;
    }
    return value instanceof LuaTable table ? ofTable(table, depth) : Reply.NIL;
  }

  private static String line(LuaString text) {
    ScriptExecution.current().meter().reserve(4L * text.m_length); // It is decoded as UTF-16.
    return text.tojstring();
  }

  private static Reply ofTable(LuaTable table, int depth) {
    if (table.rawget(ScriptError.ERR) instanceof LuaString error) {
      return Reply.error(line(error));
    }
    if (table.rawget(OK) instanceof LuaString status) {
      return Reply.simple(line(status));
    }
    if (table.rawget("double") instanceof LuaNumber number) {
      String text = NumberText.general(number.todouble(), 17);
      return out -> out.decimal(text);
    }
    if (table.rawget("map") instanceof LuaTable map) {
      List<Reply> all = new ArrayList<>();
      for (Varargs next = map.next(LuaValue.NIL); !next.isnil(1); next = map.next(next.arg1())) {
        all.add(of(next.arg1(), depth + 1));
        all.add(of(next.arg(2), depth + 1));
      }
      return out -> {
        out.map(all.size() / 2);
        all.forEach(one -> one.writeTo(out));
      };
    }
    if (table.rawget("set") instanceof LuaTable set) {
      List<Reply> all = new ArrayList<>();
      for (Varargs next = set.next(LuaValue.NIL); !next.isnil(1); next = set.next(next.arg1())) {
        all.add(of(next.arg1(), depth + 1));
      }
      return out -> {
        out.set(all.size());
        all.forEach(one -> one.writeTo(out));
      };
    }
    List<Reply> all = new ArrayList<>();
    for (int i = 1; !table.rawget(i).isnil(); i++) {
      all.add(of(table.rawget(i), depth + 1));
    }
    return Reply.all(all);
  }

  static byte[] bytes(LuaString text) {
    ScriptExecution.current().meter().reserve(text.m_length);
    return Arrays.copyOfRange(text.m_bytes, text.m_offset, text.m_offset + text.m_length);
  }

  /** Converts the RESP-encoded reply of a command to a Lua value. */
  static LuaValue read(EncodedReply reply) {
    ScriptExecution.current().step();
    char type = reply.type();
    String line = reply.line();
    return switch (type) {
      case '+', '-' ->
          ScriptTable.of(
              type == '+' ? "ok" : "err",
              LuaString.valueUsing(line.getBytes(StandardCharsets.UTF_8)));
      case ':' -> LuaValue.valueOf(Long.parseLong(line));
      case ',' ->
          ScriptTable.of(
              "double", LuaValue.valueOf(Double.parseDouble(line.replace("inf", "Infinity"))));
      case '_' -> LuaValue.NIL;
      case '$', '=', '*', '~', '%' -> readSized(reply, type, Integer.parseInt(line));
      default ->
          throw new LuaError("cannot convert a RESP reply of type '" + type + "' to a Lua value");
    };
  }

  /** Reads the content of a string, an array, a set or a map. A negative size stands for null. */
  private static LuaValue readSized(EncodedReply reply, char type, int size) {
    if (size < 0) {
      return LuaValue.FALSE;
    }
    if (type == '$' || type == '=') {
      ScriptExecution.current().meter().reserve(size);
      return LuaString.valueUsing(reply.payload(size));
    }
    LuaTable all = type == '*' ? new ScriptTable(size, 0) : new ScriptTable(0, size);
    for (int i = 1; i <= size; i++) {
      switch (type) {
        case '*' -> all.rawset(i, read(reply));
        case '~' -> all.rawset(read(reply), LuaValue.TRUE);
        default -> all.rawset(read(reply), read(reply));
      }
    }
    return type == '*' ? all : ScriptTable.of(type == '~' ? "set" : "map", all);
  }
}
