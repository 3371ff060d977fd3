package aitta.server.frontend.redis.script;

import aitta.server.frontend.redis.command.ScriptRunner.Host;
import java.util.List;
import java.util.Random;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.DebugLib;

/**
 * The state of one running script. This class enforces the script's limits on time, memory and call
 * depth. It is a LuaJ debug hook, which the interpreter calls before each instruction. Not
 * thread-safe.
 */
final class ScriptExecution extends DebugLib {
  /** The maximum call depth, which equals Redis's limit on nested C calls. */
  private static final int MAX_DEPTH = 200;

  /**
   * A script may call Redis commands only while the Java stack has fewer frames than this, so that
   * no command overflows the stack halfway through a write.
   */
  private static final int MAX_FRAMES = 2_000;

  private static final int SLOT_BYTES = 64; // estimated bytes per table entry
  private static final int STEPS_PER_CHECK = 256; // steps between two checks of the time limit
  private static final ThreadLocal<ScriptExecution> CURRENT = new ThreadLocal<>();

  private final Host host;
  private final Runnable check;
  private final long maxBytes;
  private final LuaClosure[] functions = new LuaClosure[MAX_DEPTH];
  private final LuaValue[][] stacks = new LuaValue[MAX_DEPTH][];
  private final int[] programCounters = new int[MAX_DEPTH];
  private Random random = new Random();
  private LuaValue globals;
  private boolean allowsSparseArrays;
  private int protocol = 2;
  private int depth;
  private int steps;
  private long bytes;

  /**
   * Creates the state for one execution of a script.
   *
   * @param check called frequently; aborts the script by throwing an exception
   * @param maxBytes the limit on the script's total allocations, including those that have become
   *     garbage
   */
  ScriptExecution(Host host, Runnable check, long maxBytes) {
    this.maxBytes = maxBytes;
    this.host = host;
    this.check = check;
  }

  /** Returns the script execution of the current thread. */
  static ScriptExecution current() {
    return CURRENT.get();
  }

  void begin() {
    CURRENT.set(this);
  }

  LuaValue globals() {
    return globals;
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

  void seed(long seed) {
    random = new Random(seed);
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
    check();
    if (StackWalker.getInstance().walk(all -> all.limit(MAX_FRAMES).count()) == MAX_FRAMES) {
      throw new LuaError("stack overflow");
    }
    try {
      return host.run(command, protocol);
    } catch (RuntimeException e) { // rethrown as an Error, which Lua's pcall cannot catch
      throw new ScriptAbortedError(e);
    } catch (StackOverflowError e) { // The command may be half done, so the script must stop.
      throw new ScriptAbortedError("the script overflowed the stack; nothing was done");
    }
  }

  /**
   * Counts one small unit of work, and checks the time limit every {@link #STEPS_PER_CHECK} units.
   */
  void step() {
    if ((++steps & (STEPS_PER_CHECK - 1)) == 0) {
      check();
    }
  }

  /** Aborts the script if it has timed out or has been killed. */
  void check() {
    try {
      check.run();
    } catch (RuntimeException e) { // rethrown as an Error, which Lua's pcall cannot catch
      throw new ScriptAbortedError(e);
    }
  }

  /**
   * Charges bytes that are about to be allocated, and aborts the script if they exceed its memory
   * limit.
   */
  void chargeMemory(long more) {
    bytes += more;
    if (bytes > maxBytes || more < 0) {
      throw new ScriptAbortedError(
          "the script needs more than " + (maxBytes >> 20) + " MiB; nothing was done");
    }
  }

  /** Wraps the bytes as a Lua string and charges them to the memory limit. */
  LuaString newString(byte[] text) {
    chargeMemory(text.length + SLOT_BYTES);
    return LuaString.valueUsing(text);
  }

  /** Charges one new table entry to the memory limit. */
  void chargeTableEntry() {
    step();
    chargeMemory(SLOT_BYTES);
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
  public void onCall(LuaClosure function, Varargs arguments, LuaValue[] stack) {
    if (depth == MAX_DEPTH) {
      throw new LuaError("stack overflow");
    }
    functions[depth] = function;
    stacks[depth] = stack;
    programCounters[depth++] = 0;
  }

  @Override
  public void onReturn() {
    stacks[--depth] = null;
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
    step();
    int at = depth - 1;
    programCounters[at] = pc;
    LuaValue[] stack = stacks[at];
    int code = ((PatchedPrototype) functions[at].p).prepare(pc, stack, top);
    switch (Lua.GET_OPCODE(code)) {
      case Lua.OP_CONCAT -> prepareConcat(stack, Lua.GETARG_B(code), Lua.GETARG_C(code));
      case Lua.OP_NEWTABLE ->
          chargeMemory(2 * SLOT_BYTES + 16L * (Lua.GETARG_B(code) + (long) Lua.GETARG_C(code)));
      case Lua.OP_CLOSURE -> chargeMemory(2 * SLOT_BYTES);
      case Lua.OP_SETLIST ->
          chargeMemory(16L * Math.max(Lua.GETARG_B(code), top - Lua.GETARG_A(code)));
      case Lua.OP_SETTABLE -> chargeNewEntry(stack[Lua.GETARG_A(code)], at, Lua.GETARG_B(code));
      case Lua.OP_SETTABUP ->
          chargeNewEntry(
              functions[at].upValues[Lua.GETARG_A(code)].getValue(), at, Lua.GETARG_B(code));
      default -> {}
    }
  }

  /**
   * Prepares a string concatenation: formats numeric operands as Lua does, and charges the result
   * to the memory limit.
   */
  private void prepareConcat(LuaValue[] stack, int first, int last) {
    long size = SLOT_BYTES;
    for (int i = first; i <= last; i++) {
      if (stack[i] instanceof LuaNumber) {
        stack[i] = NumberText.of(stack[i]);
      }
      size += stack[i] instanceof LuaString text ? text.m_length : 0;
    }
    chargeMemory(size);
  }

  private void chargeNewEntry(LuaValue table, int at, int key) {
    LuaValue name = ((PatchedPrototype) functions[at].p).operand(key, stacks[at]);
    if (table instanceof LuaTable && table.rawget(name).isnil()) {
      chargeMemory(SLOT_BYTES);
    }
  }
}
