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
 * A script that runs, with what it may still take. The interpreter tells it of each instruction.
 * For one thread.
 */
final class Run extends DebugLib {
  /** Most memory for all that a script makes, whether it still needs it or not. */
  static final long MAX_BYTES = 64L << 20;

  /** Functions that may be within each other, as many as C functions in Redis. */
  private static final int MAX_DEPTH = 200;

  /** Java frames below which a command can't run out of stack in the middle of a change. */
  private static final int MAX_FRAMES = 2_000;

  private static final int SLOT = 64; // bytes in a table
  private static final int STEPS = 256; // between two checks
  private static final ThreadLocal<Run> CURRENT = new ThreadLocal<>();

  private final Host host;
  private final Runnable check;
  private final LuaClosure[] functions = new LuaClosure[MAX_DEPTH];
  private final LuaValue[][] stacks = new LuaValue[MAX_DEPTH][];
  private final int[] places = new int[MAX_DEPTH];
  private Random random = new Random();
  private LuaValue globals;
  private boolean allowsGaps;
  private int protocol = 2;
  private int depth;
  private int steps;
  private long bytes;

  /**
   * @param check called often; throws what ends the script
   */
  Run(Host host, Runnable check) {
    this.host = host;
    this.check = check;
  }

  /** The run of this thread. */
  static Run current() {
    return CURRENT.get();
  }

  void begin() {
    CURRENT.set(this);
  }

  /** Global variables of the script. */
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

  /** Chooses the version of the protocol whose types replies to the script have. */
  void protocol(int chosen) {
    protocol = chosen;
  }

  /** Whether JSON shows arrays with many gaps as objects. */
  boolean allowsGaps() {
    return allowsGaps;
  }

  void allowGaps(boolean chosen) {
    allowsGaps = chosen;
  }

  byte[] command(List<byte[]> command) {
    check();
    if (StackWalker.getInstance().walk(all -> all.limit(MAX_FRAMES).count()) == MAX_FRAMES) {
      throw new LuaError("stack overflow");
    }
    try {
      return host.run(command, protocol);
    } catch (RuntimeException e) { // which a script could catch
      throw new StoppedError(e);
    }
  }

  /** Counts something small that was done. */
  void step() {
    if ((++steps & (STEPS - 1)) == 0) {
      check();
    }
  }

  /** Ends the script if it has to end. */
  void check() {
    try {
      check.run();
    } catch (RuntimeException e) { // which a script could catch
      throw new StoppedError(e);
    }
  }

  /** Counts memory before it is taken. */
  void take(long more) {
    bytes += more;
    if (bytes > MAX_BYTES || more < 0) {
      throw new StoppedError(
          "the script needs more than " + (MAX_BYTES >> 20) + " MiB; nothing was done");
    }
  }

  /** Counts a string that was made. */
  LuaString made(byte[] text) {
    take(text.length + SLOT);
    return LuaString.valueUsing(text);
  }

  /** Counts a new element of a table. */
  void takeSlot() {
    step();
    take(SLOT);
  }

  /** Counts a function that is not in Lua, around its own calls. */
  void enter() {
    onCall(null, null, null);
  }

  @Override
  public void onCall(LuaClosure function, Varargs arguments, LuaValue[] stack) {
    if (depth == MAX_DEPTH) {
      throw new LuaError("stack overflow");
    }
    functions[depth] = function;
    stacks[depth] = stack;
    places[depth++] = 0;
  }

  @Override
  public void onReturn() {
    stacks[--depth] = null;
  }

  @Override
  public String traceback(int level) {
    return "";
  }

  /** The line that runs now; 0 for none. */
  int line() {
    return line(1);
  }

  /** A function that has ended stands for what it has called last, as the place of that is free. */
  private int line(int level) {
    int at = Math.max(depth - level, level == 1 && depth == 0 ? 0 : -1);
    LuaClosure function = at < 0 ? null : functions[at];
    return function == null ? 0 : function.p.lineinfo[places[at]];
  }

  /** Text before an error that says where it is; empty if that is not known. */
  String where(int level) {
    int line = level < 1 ? 0 : line(level);
    return line == 0 ? "" : LuaScripts.NAME + ":" + line + ": ";
  }

  @Override
  public void onInstruction(int place, Varargs more, int top) {
    step();
    int at = depth - 1;
    places[at] = place;
    LuaValue[] stack = stacks[at];
    int code = ((PatchedPrototype) functions[at].p).prepare(place, stack, top);
    switch (Lua.GET_OPCODE(code)) {
      case Lua.OP_CONCAT -> joins(stack, Lua.GETARG_B(code), Lua.GETARG_C(code));
      case Lua.OP_NEWTABLE ->
          take(2 * SLOT + 16L * (Lua.GETARG_B(code) + (long) Lua.GETARG_C(code)));
      case Lua.OP_CLOSURE -> take(2 * SLOT);
      case Lua.OP_SETLIST -> take(16L * Math.max(Lua.GETARG_B(code), top - Lua.GETARG_A(code)));
      case Lua.OP_SETTABLE -> sets(stack[Lua.GETARG_A(code)], at, Lua.GETARG_B(code));
      case Lua.OP_SETTABUP ->
          sets(functions[at].upValues[Lua.GETARG_A(code)].getValue(), at, Lua.GETARG_B(code));
      default -> {}
    }
  }

  /** Counts a text that is about to be made, and writes its numbers as Lua does. */
  private void joins(LuaValue[] stack, int first, int last) {
    long size = SLOT;
    for (int i = first; i <= last; i++) {
      if (stack[i] instanceof LuaNumber) {
        stack[i] = NumberText.of(stack[i]);
      }
      size += stack[i] instanceof LuaString text ? text.m_length : 0;
    }
    take(size);
  }

  private void sets(LuaValue table, int at, int key) {
    LuaValue name = ((PatchedPrototype) functions[at].p).operand(key, stacks[at]);
    if (table instanceof LuaTable && table.rawget(name).isnil()) {
      take(SLOT);
    }
  }
}
