package aitta.server.frontend.redis.script;

import aitta.core.strong.row.Meter;
import aitta.core.strong.row.RefusedError;
import aitta.core.strong.row.RerunError;
import aitta.server.frontend.redis.command.MeteredBuffer;
import aitta.server.frontend.redis.command.ScriptRunner;
import aitta.server.frontend.redis.protocol.EncodedReply;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;
import org.luaj.vm2.Globals;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.compiler.LuaC;
import org.luaj.vm2.lib.MathLib;

/**
 * Runs Lua 5.1 scripts with the libraries that Redis provides, and caches the compiled scripts.
 * This class is thread-safe.
 */
public final class LuaScripts implements ScriptRunner {
  static final String NAME = "user_script";
  private static final int COMPILED_BYTES_PER_SOURCE_BYTE =
      16; // estimated bytes of compiled code per source byte

  static {
    // LuaJ's ^ operator delegates to MATHLIB, and uses an imprecise approximation if it is unset.
    MathLib.MATHLIB =
        new MathLib() {
          @Override
          public double dpow_lib(double base, double exponent) {
            return Math.pow(base, exponent);
          }
        };
    // LuaJ has one string metatable per JVM. Setting it is safe because nothing else here uses
    // LuaJ.
    LuaString.s_metatable = new ReadOnlyTable().add("__index", StringFunctions.ALL).seal();
    // No class may be initialized by a script. A script can have used up the stack, and a class
    // whose initializer overflows the stack stays unusable until the node restarts.
    Stream.of(
            BaseFunctions.class,
            EncodedReply.class,
            Environment.class,
            JsonReader.class,
            LiveMemory.class,
            LuaStringBuilder.class,
            MeteredBuffer.class,
            RefusedError.class,
            RerunError.class,
            StringFunctions.class,
            LuaReplies.class,
            NumberText.class,
            ScriptError.class,
            TextFormat.class)
        .flatMap(type -> Stream.of(type.getNestMembers()))
        .forEach(LuaScripts::initialize);
  }

  private static void initialize(Class<?> type) {
    try {
      Class.forName(type.getName(), true, type.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * A compiled script in the cache.
   *
   * @param size its estimated memory use in bytes
   */
  private record CompiledScript(Prototype script, int size) {}

  /** Compiled scripts, keyed by the SHA-1 of their source. */
  private final Cache<String, CompiledScript> known;

  /** Creates a runner with the cache of a node that has a large heap. */
  public LuaScripts() {
    this(32 << 20);
  }

  /**
   * Creates a runner.
   *
   * @param cacheBytes the limit for the compiled scripts
   */
  public LuaScripts(long cacheBytes) {
    this.known =
        Caffeine.newBuilder()
            .maximumWeight(cacheBytes)
            .weigher((String hash, CompiledScript one) -> one.size())
            .build();
  }

  @Override
  public Reply run(byte[] text, List<byte[]> keys, List<byte[]> arguments, Host host, Meter meter) {
    meter.beginScript();
    String hash = ScriptHash.of(text);
    ScriptExecution run = new ScriptExecution(host, meter);
    try {
      CompiledScript script = known.getIfPresent(hash);
      if (script == null) {
        script =
            new CompiledScript(compile(text), COMPILED_BYTES_PER_SOURCE_BYTE * (text.length + 64));
        known.put(hash, script);
      }
      Environment globals = new Environment(run, table(keys), table(arguments));
      run.globals(globals);
      LuaClosure function = new LuaClosure(script.script(), globals);
      return ScriptError.guard(() -> run.result(function.invoke(LuaValue.NONE).arg1()));
    } catch (LuaError e) {
      return Reply.error(described(e, hash));
    } catch (ScriptAbortedError e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new RedisError("ERR " + e.getMessage());
    } finally {
      run.end();
    }
  }

  /**
   * Checks that the source compiles.
   *
   * @throws RedisError with the compiler's message if it does not
   */
  public static void check(byte[] text) {
    ScriptExecution run = new ScriptExecution(null, Meter.unlimited());
    try {
      compile(text);
    } catch (LuaError e) {
      throw new RedisError(described(e, ""));
    } finally {
      run.end();
    }
  }

  private static LuaTable table(List<byte[]> values) {
    LuaTable table = new ScriptTable(values.size(), 0);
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
              .replaceFirst(" 286 \\(.*", " near '<eof>'") // LuaJ prints tokens as numeric codes
              .replaceFirst(" \\d\\d \\((.)\\)$", " near '$1'")
              .replaceFirst(" \\d{3} \\(.*", ""));
    }
  }

  /**
   * Compiles Lua source code. Precompiled bytecode is not accepted.
   *
   * @throws LuaError for any failure of the compiler, which does not check all of its input
   */
  static Prototype compile(byte[] text, String name) {
    ScriptExecution run = ScriptExecution.current();
    InputStream source =
        new ByteArrayInputStream(text) {
          @Override
          public synchronized int read() {
            run.step();
            return super.read();
          }
        };
    try {
      return new PatchedPrototype(LuaC.instance.compile(source, name));
    } catch (LuaError e) {
      throw e;
    } catch (StackOverflowError e) {
      throw new LuaError(name + ": chunk has too many syntax levels");
    } catch (IOException | RuntimeException e) {
      throw new LuaError(
          name + (e instanceof NumberFormatException ? ": malformed number" : ": syntax error"));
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
            : "ERR " + (value.isstring() ? value.tojstring() : "(error object is not a string)");
    int line = ScriptError.lineOf(error);
    return line == 0 ? text : text + " script: " + hash + ", on @" + NAME + ":" + line + ".";
  }

  /** An error that occurred while compiling a script, as opposed to running it. */
  private static final class SyntaxError extends LuaError {

    SyntaxError(String text) {
      super(text);
    }
  }

  /**
   * The read-only global variables of one script: its own {@code KEYS}, {@code ARGV} and {@code
   * _G}, plus the libraries that all scripts share.
   */
  private static final class Environment extends Globals {
    private static final LuaValue SELF = valueOf("_G");
    private static final LuaValue KEYS = valueOf("KEYS");
    private static final LuaValue ARGV = valueOf("ARGV");

    private final LuaTable keys;
    private final LuaTable arguments;

    Environment(ScriptExecution run, LuaTable keys, LuaTable arguments) {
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
  }
}
