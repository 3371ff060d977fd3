package aitta.server.frontend.redis.script;

import aitta.server.frontend.redis.protocol.EncodedReply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The Lua library {@code redis}, with {@code redis.call} and its companions. */
final class RedisFunctions {
  static final ReadOnlyTable ALL =
      new ReadOnlyTable()
          .add("call", RedisFunctions::call)
          .add("pcall", arguments -> run(arguments))
          .add("error_reply", arguments -> reply(arguments, "err"))
          .add("status_reply", arguments -> reply(arguments, "ok"))
          .add("sha1hex", RedisFunctions::hash)
          .add("log", RedisFunctions::log)
          .add("replicate_commands", arguments -> LuaValue.TRUE)
          .add("set_repl", arguments -> LuaValue.NONE)
          .add("breakpoint", arguments -> LuaValue.FALSE)
          .add("debug", arguments -> LuaValue.NONE)
          .add("setresp", RedisFunctions::protocol)
          .add("REDIS_VERSION", LuaValue.valueOf("7.2.0"))
          .add("REDIS_VERSION_NUM", LuaValue.valueOf(0x070200))
          .add("LOG_DEBUG", LuaValue.valueOf(0))
          .add("LOG_VERBOSE", LuaValue.valueOf(1))
          .add("LOG_NOTICE", LuaValue.valueOf(2))
          .add("LOG_WARNING", LuaValue.valueOf(3))
          .add("REPL_NONE", LuaValue.valueOf(0))
          .add("REPL_AOF", LuaValue.valueOf(1))
          .add("REPL_SLAVE", LuaValue.valueOf(2))
          .add("REPL_REPLICA", LuaValue.valueOf(2))
          .add("REPL_ALL", LuaValue.valueOf(3))
          .seal();

  private RedisFunctions() {}

  private static Varargs call(Varargs arguments) {
    LuaValue reply = run(arguments);
    if (reply instanceof LuaTable && !reply.rawget(ScriptError.ERR).isnil()) {
      throw new ScriptError(reply);
    }
    return reply;
  }

  /**
   * Executes a Redis command like {@code redis.pcall}: an error is returned as a table with an
   * {@code err} field.
   */
  private static LuaValue run(Varargs arguments) {
    if (arguments.narg() == 0) {
      return error("ERR Please specify at least one argument for this redis lib call");
    }
    List<byte[]> command = new ArrayList<>(arguments.narg());
    for (int i = 1; i <= arguments.narg(); i++) {
      LuaValue argument = arguments.arg(i);
      if (argument instanceof LuaString text) {
        command.add(LuaReplies.bytes(text));
      } else if (argument instanceof LuaNumber) {
        String text = NumberText.general(argument.todouble(), 17);
        command.add(text.getBytes(StandardCharsets.US_ASCII));
      } else {
        return error("ERR Lua redis lib command arguments must be strings or integers");
      }
    }
    return LuaReplies.read(new EncodedReply(ScriptExecution.current().command(command)));
  }

  private static LuaTable error(String text) {
    return ScriptTable.of("err", LuaValue.valueOf(text));
  }

  private static Varargs reply(Varargs arguments, String kind) {
    if (arguments.narg() != 1 || !(arguments.arg1() instanceof LuaString text)) {
      return error("ERR wrong number or type of arguments");
    }
    String line = text.tojstring();
    if (kind.equals("err") && line.startsWith("-")) {
      return error(line.substring(1));
    }
    return kind.equals("ok") || line.contains(" ")
        ? ScriptTable.of(kind, text)
        : error("ERR " + line);
  }

  private static Varargs hash(Varargs arguments) {
    if (arguments.narg() != 1) {
      throw new ScriptError(error("ERR wrong number of arguments"));
    }
    return LuaValue.valueOf(ScriptHash.of(LuaReplies.bytes(BaseFunctions.text(arguments, 1))));
  }

  /**
   * Implements {@code redis.log} as a no-op, because the node's log is for operators and clients
   * must not write to it.
   */
  private static Varargs log(Varargs arguments) {
    if (arguments.narg() < 2) {
      throw new ScriptError(error("ERR redis.log() requires two arguments or more."));
    }
    return LuaValue.NONE;
  }

  private static Varargs protocol(Varargs arguments) {
    int chosen = arguments.arg1().toint();
    if (arguments.narg() != 1 || chosen != 2 && chosen != 3) {
      throw new ScriptError(error("ERR RESP version must be 2 or 3."));
    }
    ScriptExecution.current().protocol(chosen);
    return LuaValue.NONE;
  }
}
