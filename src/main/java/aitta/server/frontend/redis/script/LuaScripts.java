package aitta.server.frontend.redis.script;

import aitta.server.frontend.redis.command.ScriptRunner;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.luaj.vm2.Globals;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.compiler.LuaC;
import org.luaj.vm2.lib.MathLib;

/** Runs scripts in Lua 5.1, with the functions that Redis gives them. */
public final class LuaScripts implements ScriptRunner {
  static final String NAME = "user_script";
  private static final int MAX_KNOWN_BYTES = 32 << 20;
  private static final int COMPILED = 16; // bytes for one of the text

  static {
    // The operator ^ asks this one, and is only roughly right without.
    MathLib.MATHLIB =
        new MathLib() {
          @Override
          public double dpow_lib(double base, double exponent) {
            return Math.pow(base, exponent);
          }
        };
  }

  /**
   * A compiled script.
   *
   * @param size in memory, about
   */
  private record Known(Prototype script, int size) {}

  /** Compiled scripts by the hashes of their texts. */
  private final Cache<String, Known> known =
      Caffeine.newBuilder()
          .maximumWeight(MAX_KNOWN_BYTES)
          .weigher((String hash, Known one) -> one.size())
          .build();

  @Override
  public Reply run(
      byte[] text, List<byte[]> keys, List<byte[]> arguments, Host host, Runnable check) {
    String hash = ScriptHash.of(text);
    Run run = new Run(host, check);
    run.begin();
    try {
      Known script = known.getIfPresent(hash);
      if (script == null) {
        script = new Known(compile(text), COMPILED * (text.length + 64));
        known.put(hash, script);
      }
      Environment globals = new Environment(run, table(keys), table(arguments));
      run.globals(globals);
      return Replies.of(new LuaClosure(script.script(), globals).invoke(LuaValue.NONE).arg1());
    } catch (LuaError e) {
      return Reply.error(described(e, hash));
    } catch (StoppedError e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new RedisError("ERR " + e.getMessage());
    } catch (StackOverflowError e) {
      throw new RedisError("ERR the script calls itself too often; nothing was done");
    } finally {
      run.end();
    }
  }

  /** Refuses a text that is no script. */
  public static void check(byte[] text) {
    Run run = new Run(null, () -> {});
    run.begin();
    try {
      compile(text);
    } catch (LuaError e) {
      throw new RedisError(described(e, ""));
    } catch (StoppedError e) {
      throw new RedisError("ERR " + e.getMessage());
    } finally {
      run.end();
    }
  }

  private static LuaTable table(List<byte[]> values) {
    LuaTable table = new LuaTable(values.size(), 0);
    for (int i = 0; i < values.size(); i++) {
      table.rawset(i + 1, LuaString.valueUsing(values.get(i)));
    }
    return table;
  }

  private static Prototype compile(byte[] text) {
    try {
      return compile(text, NAME);
    } catch (LuaError e) {
      throw new SyntaxError(
          String.valueOf(e.getMessage())
              .replace("[string \"" + NAME + "\"]", NAME)
              .replaceFirst(" 286 \\(.*", " near '<eof>'") // LuaJ shows words by their numbers
              .replaceFirst(" \\d\\d \\((.)\\)$", " near '$1'")
              .replaceFirst(" \\d{3} \\(.*", ""));
    }
  }

  /** Compiles a text. Bytecode is none. */
  static Prototype compile(byte[] text, String name) {
    Run.current().take((long) COMPILED * text.length);
    try {
      return new PatchedPrototype(LuaC.instance.compile(new ByteArrayInputStream(text), name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String described(LuaError error, String hash) {
    if (error instanceof SyntaxError) {
      return "ERR Error compiling script (new function): " + error.getMessage();
    }
    LuaValue value = ScriptError.valueOf(error);
    LuaValue known = value.istable() ? value.rawget(ScriptError.ERR) : LuaValue.NIL;
    String text =
        known.isstring()
            ? known.tojstring()
            : "ERR " + (value.isstring() ? value.tojstring() : "(error object is no text)");
    int line = ScriptError.lineOf(error);
    return line == 0 ? text : text + " script: " + hash + ", on @" + NAME + ":" + line + ".";
  }

  /** A script that is none. */
  private static final class SyntaxError extends LuaError {

    SyntaxError(String text) {
      super(text);
    }
  }

  /** Global variables of a script: its own few, and those that all scripts share. */
  private static final class Environment extends Globals {
    private static final LuaValue SELF = valueOf("_G");
    private static final LuaValue KEYS = valueOf("KEYS");
    private static final LuaValue ARGV = valueOf("ARGV");

    private final LuaTable keys;
    private final LuaTable arguments;

    Environment(Run run, LuaTable keys, LuaTable arguments) {
      this.debuglib = run;
      this.keys = keys;
      this.arguments = arguments;
    }

    @Override
    public LuaValue rawget(LuaValue name) {
      LuaValue shared = BaseFunctions.ALL.rawget(name);
      if (!shared.isnil()) {
        return shared;
      }
      return name.raweq(KEYS)
          ? keys
          : name.raweq(ARGV) ? arguments : name.raweq(SELF) ? this : LuaValue.NIL;
    }

    @Override
    public LuaValue get(LuaValue name) {
      LuaValue found = rawget(name);
      if (found.isnil()) {
        throw new LuaError(
            "Script attempted to access nonexistent global variable '" + name.tojstring() + "'");
      }
      return found;
    }

    @Override
    public void rawset(int key, LuaValue value) {
      throw ReadOnlyTable.error();
    }

    @Override
    public void rawset(LuaValue key, LuaValue value) {
      throw ReadOnlyTable.error();
    }

    @Override
    public LuaValue setmetatable(LuaValue metatable) {
      throw ReadOnlyTable.error();
    }

    @Override
    public void insert(int at, LuaValue value) {
      throw ReadOnlyTable.error();
    }
  }
}
