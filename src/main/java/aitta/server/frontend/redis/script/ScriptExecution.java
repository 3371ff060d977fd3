package aitta.server.frontend.redis.script;

import aitta.core.strong.row.Meter;
import aitta.server.frontend.redis.command.ScriptRunner.Host;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.DebugLib;

/**
 * The state of one running script. It is a LuaJ debug hook, which the interpreter calls before each
 * instruction. It limits the call depth, and polls the {@link Meter}. Not thread-safe.
 *
 * <p>Most of what a script allocates is garbage. Whenever enough has been allocated, this class
 * therefore measures the {@link LiveMemory}, and the meter forgives the rest. It does so only
 * between instructions and at the start of library functions, where every live value is reachable
 * from a stack frame. A library function that calls back into Lua must declare any other memory
 * that it holds with {@link Meter#keep}.
 */
final class ScriptExecution extends DebugLib {
  /** The maximum call depth, which equals Redis's limit on nested C calls. */
  private static final int MAX_DEPTH = 200;

  /**
   * A script may call Redis commands only while the Java stack has fewer frames than this, so that
   * no command overflows the stack halfway through a write.
   */
  private static final int MAX_FRAMES = 2_000;

  private static final int STEPS_PER_CHECK = 256; // steps between two checks of the limits

  /** The least allocation between two measurements of the live memory, in bytes. */
  private static final long MIN_GARBAGE_BYTES = 1 << 20;

  /** Shorter concatenations are left to the check that follows every few steps. */
  private static final int LONG_STRING_BYTES = 512;

  /** A library function may make this many copies of its longest argument without a check. */
  private static final int ARGUMENT_COPIES = 3;

  private static final ThreadLocal<ScriptExecution> CURRENT = new ThreadLocal<>();

  private final @Nullable Host host;
  private final Meter meter;
  private final LuaClosure[] functions = new LuaClosure[MAX_DEPTH];
  private final LuaValue[][] stacks = new LuaValue[MAX_DEPTH][];
  private final int[] programCounters = new int[MAX_DEPTH];
  // The interpreter's Java frames also refer to the following values.
  private final Varargs[] varargs = new Varargs[MAX_DEPTH];
  private final Varargs[] lastResults = new Varargs[MAX_DEPTH];
  private final Varargs[] tailArguments = new Varargs[MAX_DEPTH];
  private final Deque<Varargs> libraryArguments = new ArrayDeque<>();
  private @Nullable Varargs pendingTailArguments; // of a tail call whose callee has not started yet
  private final Random random = new Random();
  private @Nullable LuaValue globals;
  private boolean allowsSparseArrays;
  private int protocol = 2;
  private int depth;
  private int steps;
  private final long mark; // the start of the script's discarding scope
  private long liveBytes; // the result of the last measurement, which is declared to the meter
  private long measureAtBytes;

  /** Starts an execution, which is the {@link #current} one of this thread until {@link #end}. */
  ScriptExecution(@Nullable Host host, Meter meter) {
    this.host = host;
    this.meter = meter;
    this.mark = meter.mark();
    this.measureAtBytes = meter.used() + MIN_GARBAGE_BYTES;
    CURRENT.set(this);
  }

  Meter meter() {
    return meter;
  }

  /** Returns the script execution of the current thread. */
  static ScriptExecution current() {
    return CURRENT.get();
  }

  LuaValue globals() {
    return Objects.requireNonNull(globals);
  }

  void globals(LuaValue chosen) {
    globals = chosen;
  }

  void end() {
    CURRENT.remove();
  }

  Random random() {
    return random;
  }

  /** Sets the RESP version of the replies that the script receives ({@code redis.setresp}). */
  void protocol(int chosen) {
    protocol = chosen;
  }

  /**
   * Returns true if {@code cjson.encode} writes very sparse arrays as objects instead of failing.
   */
  boolean allowsSparseArrays() {
    return allowsSparseArrays;
  }

  void allowSparseArrays(boolean chosen) {
    allowsSparseArrays = chosen;
  }

  byte[] command(List<byte[]> command) {
    if (StackWalker.getInstance().walk(all -> all.limit(MAX_FRAMES).count()) == MAX_FRAMES) {
      throw new LuaError("stack overflow");
    }
    try {
      return Objects.requireNonNull(host).run(command, protocol);
    } catch (RuntimeException e) { // rethrown as an Error, which Lua's pcall cannot catch
      throw new ScriptAbortedError(e);
    } catch (StackOverflowError e) { // The command may be half done, so the script must stop.
      throw new ScriptAbortedError("the script overflowed the stack; nothing was done");
    }
  }

  /** Counts one small unit of work within a library function. */
  void step() {
    if ((++steps & (STEPS_PER_CHECK - 1)) == 0) {
      meter.check();
    }
  }

  /** Calls a library function. Whatever it declares to the meter is taken back when it ends. */
  Varargs callLibrary(Function<Varargs, Varargs> function, Varargs arguments) {
    long longest = 0;
    for (int i = arguments.narg(); i >= 1; i--) {
      longest =
          arguments.arg(i) instanceof LuaString text ? Math.max(longest, text.m_length) : longest;
    }
    pendingTailArguments = null;
    libraryArguments.push(arguments);
    int calls = libraryArguments.size();
    long keptBesides = meter.kept() - liveBytes;
    try {
      checkBefore(ARGUMENT_COPIES * longest);
      return function.apply(arguments);
    } finally {
      // A stack overflow may have kept inner calls from cleaning up.
      while (libraryArguments.size() >= calls) {
        libraryArguments.pop();
      }
      meter.keepOnly(keptBesides + liveBytes);
    }
  }

  /** Converts the value that the script has returned. */
  Reply result(LuaValue value) {
    libraryArguments.push(value);
    checkBefore(0);
    return LuaReplies.of(value);
  }

  /**
   * Checks the limits before an allocation. The live memory may be measured, so the caller must
   * hold no large value that is neither in a stack frame nor an argument of the current library
   * function.
   */
  void checkBefore(long upcomingBytes) {
    long used = meter.used();
    if (used >= measureAtBytes || upcomingBytes > meter.maxBytes() - used) {
      measure();
    }
    if (upcomingBytes >= Meter.SMALL_BYTES) {
      meter.reserve(upcomingBytes);
    } else {
      meter.check();
    }
  }

  /**
   * Makes the meter count the live values instead of all that the script has allocated. As in Lua's
   * own collector, the next measurement is due when the memory has doubled, which keeps the cost
   * proportional to the allocation. It is due earlier if that is needed to stay within the limit.
   */
  private void measure() {
    LiveMemory live = new LiveMemory(meter);
    for (int i = 0; i < depth; i++) {
      live.add(functions[i]);
      live.addAll(stacks[i]);
      live.addAll(varargs[i]);
      live.addAll(lastResults[i]);
      live.addAll(tailArguments[i]);
    }
    libraryArguments.forEach(live::addAll);
    live.add(Objects.requireNonNull(globals).rawget("KEYS"));
    live.add(globals.rawget("ARGV"));
    long bytes = live.total();
    meter.discardSince(mark);
    meter.keep(bytes - liveBytes);
    liveBytes = bytes;
    long used = meter.used();
    measureAtBytes =
        used + Math.max(MIN_GARBAGE_BYTES, Math.min(bytes, (meter.maxBytes() - used) / 2));
  }

  /**
   * Pushes a frame for a Java function that calls back into Lua, such as {@code pcall}, so that it
   * counts towards the call depth. The caller must pass the result to {@link #leave}.
   */
  int enter() {
    onCall(null, null, null);
    return depth - 1;
  }

  /** Pops the frame of {@link #enter}, and any frames that a stack overflow has left above it. */
  void leave(int frame) {
    while (depth > frame) {
      onReturn();
    }
  }

  @Override
  public void onCall(
      @Nullable LuaClosure function, @Nullable Varargs arguments, LuaValue @Nullable [] stack) {
    if (depth == MAX_DEPTH) {
      throw new LuaError("stack overflow");
    }
    functions[depth] = function;
    stacks[depth] = stack;
    varargs[depth] = arguments;
    tailArguments[depth] = pendingTailArguments;
    pendingTailArguments = null;
    programCounters[depth++] = 0;
  }

  @Override
  public void onReturn() {
    stacks[--depth] = null;
    varargs[depth] = null;
    lastResults[depth] = null;
    tailArguments[depth] = null;
    if (depth > 0) {
      functions[depth] = null; // The outermost frame is still needed by line().
    }
  }

  @Override
  public String traceback(int level) {
    return "";
  }

  /** Returns the source line that is executing, or 0 if it is unknown. */
  int line() {
    return line(1);
  }

  /**
   * Returns the current source line of a stack frame, or 0 if the line is unknown. Level 1 is the
   * innermost frame. If the stack is empty, as after a tail call from the top level, the frame that
   * was popped last is used.
   */
  private int line(int level) {
    int at = Math.max(depth - level, level == 1 && depth == 0 ? 0 : -1);
    LuaClosure function = at < 0 ? null : functions[at];
    return function == null ? 0 : function.p.lineinfo[programCounters[at]];
  }

  /**
   * Returns the location prefix for an error message, such as {@code "user_script:3: "}, or an
   * empty string if the line is unknown.
   */
  String where(int level) {
    int line = level < 1 ? 0 : line(level);
    return line == 0 ? "" : LuaScripts.NAME + ":" + line + ": ";
  }

  @Override
  public void onInstruction(int pc, Varargs more, int top) {
    int at = depth - 1;
    if (lastResults[at] != more) {
      lastResults[at] = more;
    }
    if ((++steps & (STEPS_PER_CHECK - 1)) == 0) {
      checkBefore(0);
    }
    programCounters[at] = pc;
    LuaValue[] stack = stacks[at];
    int code = ((PatchedPrototype) functions[at].p).prepare(pc, stack, top);
    switch (Lua.GET_OPCODE(code)) {
      case Lua.OP_CONCAT -> prepareConcat(stack, Lua.GETARG_B(code), Lua.GETARG_C(code));
      case Lua.OP_TAILCALL -> {
        int first = Lua.GETARG_A(code) + 1;
        int count = Lua.GETARG_B(code) == 0 ? top - more.narg() - first : Lua.GETARG_B(code) - 1;
        pendingTailArguments =
            LuaValue.varargsOf(stack, first, count, Lua.GETARG_B(code) == 0 ? more : LuaValue.NONE);
      }
      // These instructions copy lists of values, which may be long.
      case Lua.OP_CALL, Lua.OP_RETURN, Lua.OP_SETLIST -> {
        if (Lua.GETARG_B(code) == 0 && more.narg() > STEPS_PER_CHECK) {
          checkBefore(2L * Long.BYTES * more.narg());
        }
      }
      default -> {}
    }
  }

  /**
   * Prepares a string concatenation: formats numeric operands as Lua does, and checks that the
   * result fits.
   */
  private void prepareConcat(LuaValue[] stack, int first, int last) {
    long size = 0;
    for (int i = first; i <= last; i++) {
      if (stack[i] instanceof LuaNumber) {
        stack[i] = NumberText.of(stack[i]);
      }
      size += stack[i] instanceof LuaString text ? text.m_length : 0;
    }
    // With more than two operands, LuaJ fills a buffer that it copies as it grows.
    long needed = last - first > 1 ? 2 * size : size;
    if (needed >= LONG_STRING_BYTES) {
      checkBefore(needed);
    }
  }
}
