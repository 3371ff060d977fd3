package aitta.server.frontend.redis.script;

import static aitta.server.frontend.redis.script.BaseFunctions.integer;

import java.util.Locale;
import java.util.function.IntBinaryOperator;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The Lua library {@code bit}: bitwise operations on 32-bit integers. */
final class BitFunctions {
  static final ReadOnlyTable ALL =
      new ReadOnlyTable()
          .add("tobit", all -> LuaValue.valueOf(bits(all, 1)))
          .add("bnot", all -> LuaValue.valueOf(~bits(all, 1)))
          .add("bswap", all -> LuaValue.valueOf(Integer.reverseBytes(bits(all, 1))))
          .add("band", all -> reduce(all, (a, b) -> a & b))
          .add("bor", all -> reduce(all, (a, b) -> a | b))
          .add("bxor", all -> reduce(all, (a, b) -> a ^ b))
          .add("lshift", all -> two(all, (a, b) -> a << b))
          .add("rshift", all -> two(all, (a, b) -> a >>> b))
          .add("arshift", all -> two(all, (a, b) -> a >> b))
          .add("rol", all -> two(all, Integer::rotateLeft))
          .add("ror", all -> two(all, Integer::rotateRight))
          .add("tohex", BitFunctions::hex)
          .seal();

  private BitFunctions() {}

  private static int bits(Varargs all, int at) {
    return (int) (long) Math.rint(BaseFunctions.number(all, at));
  }

  private static LuaValue two(Varargs all, IntBinaryOperator work) {
    return LuaValue.valueOf(work.applyAsInt(bits(all, 1), bits(all, 2)));
  }

  private static LuaValue reduce(Varargs all, IntBinaryOperator work) {
    int result = bits(all, 1);
    for (int i = 2; i <= all.narg(); i++) {
      result = work.applyAsInt(result, bits(all, i));
    }
    return LuaValue.valueOf(result);
  }

  private static LuaValue hex(Varargs all) {
    int digits = integer(all, 2, 8);
    int shown = digits < -8 || digits > 8 ? 8 : Math.abs(digits);
    String text = String.format("%08x", bits(all, 1)).substring(8 - shown);
    return LuaValue.valueOf(digits < 0 ? text.toUpperCase(Locale.ROOT) : text);
  }
}
