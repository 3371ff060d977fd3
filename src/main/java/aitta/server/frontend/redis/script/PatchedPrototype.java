package aitta.server.frontend.redis.script;

import java.util.Arrays;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;

/**
 * A compiled function whose comparisons, arithmetic and table constructors behave as in Lua 5.1.
 *
 * <p>LuaJ differs from Lua 5.1 in three ways: it compares the bytes of strings as signed numbers,
 * it misreads numeric strings such as {@code "inf"}, and it computes a different length for tables
 * that contain nil. Its interpreter offers no way to replace this behaviour, but it calls a hook
 * before each instruction. The affected instructions are therefore rewritten to take their operands
 * from two extra registers, which the hook fills through {@link #prepare}.
 */
final class PatchedPrototype extends Prototype {
  private final int[] original;
  private final int left;
  private final int right;

  /** Copies and patches a compiled function and all functions nested in it. */
  PatchedPrototype(Prototype compiled) {
    original = compiled.code;
    // A function uses at most 250 registers, so the two extra register numbers still fit in 8 bits.
    left = compiled.maxstacksize;
    right = left + 1;
    maxstacksize = right + 1;
    k = compiled.k;
    p = Arrays.stream(compiled.p).map(PatchedPrototype::new).toArray(Prototype[]::new);
    lineinfo = compiled.lineinfo;
    locvars = compiled.locvars;
    upvalues = compiled.upvalues;
    source = compiled.source;
    linedefined = compiled.linedefined;
    lastlinedefined = compiled.lastlinedefined;
    numparams = compiled.numparams;
    is_vararg = compiled.is_vararg;
    code = original.clone();
    for (int pc = 0; pc < code.length; pc++) {
      int opcode = Lua.GET_OPCODE(code[pc]);
      int a = Lua.GETARG_A(code[pc]);
      if (opcode == Lua.OP_LT
          || opcode == Lua.OP_LE
          || opcode >= Lua.OP_ADD && opcode <= Lua.OP_UNM) {
        code[pc] = instruction(opcode, a, left, right);
      } else if (opcode == Lua.OP_NEWTABLE) {
        code[pc] = instruction(Lua.OP_MOVE, a, left, 0);
      } else if (opcode == Lua.OP_SETLIST && Lua.GETARG_C(code[pc]) == 0) {
        pc++; // skip the next word, which is an operand and not an instruction
      }
    }
  }

  private static int instruction(int opcode, int a, int b, int c) {
    return opcode << Lua.POS_OP | a << Lua.POS_A | b << Lua.POS_B | c << Lua.POS_C;
  }

  /**
   * Fills the two extra registers for the instruction that is about to run.
   *
   * @param top the stack index after the last result of a call that returned a variable number of
   *     results
   * @return the original, unpatched instruction
   */
  int prepare(int pc, LuaValue[] stack, int top) {
    int instruction = original[pc];
    int a = Lua.GETARG_A(instruction);
    int b = Lua.GETARG_B(instruction);
    int c = Lua.GETARG_C(instruction);
    switch (Lua.GET_OPCODE(instruction)) {
      case Lua.OP_LT, Lua.OP_LE -> {
        stack[left] = operand(b, stack);
        stack[right] = operand(c, stack);
        if (stack[left] instanceof LuaString x && stack[right] instanceof LuaString y) {
          stack[left] = LuaValue.valueOf(StringFunctions.compare(x, y));
          stack[right] = LuaValue.ZERO;
        }
      }
      case Lua.OP_ADD, Lua.OP_SUB, Lua.OP_MUL, Lua.OP_DIV, Lua.OP_MOD, Lua.OP_POW -> {
        LuaValue x = operand(b, stack);
        LuaValue y = operand(c, stack);
        // A metamethod of the other operand receives a string unchanged.
        stack[left] = y.istable() ? x : numberOf(x);
        stack[right] = x.istable() ? y : numberOf(y);
      }
      case Lua.OP_UNM -> stack[left] = numberOf(stack[b]);
      case Lua.OP_FORPREP -> {
        for (int i = a; i < a + 3; i++) {
          stack[i] = numberOf(stack[i]);
        }
      }
      case Lua.OP_NEWTABLE -> stack[left] = new ScriptTable();
      case Lua.OP_SETLIST -> {
        int block = c == 0 ? original[pc + 1] : c;
        int count = b == 0 ? top - a - 1 : b;
        ((ScriptTable) stack[a]).constructedWith((block - 1) * Lua.LFIELDS_PER_FLUSH + count);
      }
      default -> {}
    }
    return instruction;
  }

  /** Converts a string to a number, and returns any other value unchanged. */
  private static LuaValue numberOf(LuaValue value) {
    if (!(value instanceof LuaString)) {
      return value;
    }
    LuaValue number = NumberText.parse(value);
    if (number.isnil()) {
      throw new LuaError("attempt to perform arithmetic on a string value");
    }
    return number;
  }

  /** Reads an operand, which is either a constant or a register. */
  LuaValue operand(int index, LuaValue[] stack) {
    return Lua.ISK(index) ? k[Lua.INDEXK(index)] : stack[index];
  }
}
