package aitta.server.frontend.redis.script;

import static aitta.server.frontend.redis.script.BaseFunctions.number;

import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The Lua library {@code math}. */
final class MathFunctions {
  static final ReadOnlyTable ALL = new ReadOnlyTable();

  static {
    one("abs", Math::abs);
    one("ceil", Math::ceil);
    one("floor", Math::floor);
    one("sqrt", Math::sqrt);
    one("exp", Math::exp);
    one("log", Math::log);
    one("log10", Math::log10);
    one("sin", Math::sin);
    one("cos", Math::cos);
    one("tan", Math::tan);
    one("asin", Math::asin);
    one("acos", Math::acos);
    one("atan", Math::atan);
    one("sinh", Math::sinh);
    one("cosh", Math::cosh);
    one("tanh", Math::tanh);
    one("deg", Math::toDegrees);
    one("rad", Math::toRadians);
    two("atan2", Math::atan2);
    two("pow", Math::pow);
    two("fmod", (a, b) -> a % b);
    two("mod", (a, b) -> a % b);
    two("ldexp", (a, b) -> a * Math.pow(2, b));
    ALL.add("huge", LuaValue.valueOf(Double.POSITIVE_INFINITY));
    ALL.add("pi", LuaValue.valueOf(Math.PI));
    ALL.add("max", all -> reduce(all, (best, next) -> next > best ? next : best));
    ALL.add("min", all -> reduce(all, (best, next) -> next < best ? next : best));
    ALL.add("modf", MathFunctions::parts);
    ALL.add("frexp", MathFunctions::exponent);
    ALL.add("random", MathFunctions::random);
    ALL.add(
        "randomseed",
        all -> {
          ScriptExecution.current().random().setSeed((long) number(all, 1));
          return LuaValue.NONE;
        });
    ALL.seal();
  }

  private MathFunctions() {}

  private static void one(String name, DoubleUnaryOperator work) {
    ALL.add(name, all -> LuaValue.valueOf(work.applyAsDouble(number(all, 1))));
  }

  private static void two(String name, DoubleBinaryOperator work) {
    ALL.add(name, all -> LuaValue.valueOf(work.applyAsDouble(number(all, 1), number(all, 2))));
  }

  private static LuaValue reduce(Varargs all, DoubleBinaryOperator work) {
    double result = number(all, 1);
    for (int i = 2; i <= all.narg(); i++) {
      result = work.applyAsDouble(result, number(all, i));
    }
    return LuaValue.valueOf(result);
  }

  private static Varargs parts(Varargs all) {
    double number = number(all, 1);
    double whole = number < 0 ? Math.ceil(number) : Math.floor(number);
    double rest = Double.isInfinite(number) ? 0 : number - whole;
    return LuaValue.varargsOf(LuaValue.valueOf(whole), LuaValue.valueOf(rest));
  }

  private static Varargs exponent(Varargs all) {
    double number = number(all, 1);
    int exponent = number == 0 ? 0 : Math.getExponent(number) + 1;
    return LuaValue.varargsOf(
        LuaValue.valueOf(number / Math.pow(2, exponent)), LuaValue.valueOf(exponent));
  }

  private static Varargs random(Varargs all) {
    double drawn = ScriptExecution.current().random().nextDouble();
    if (all.narg() == 0) {
      return LuaValue.valueOf(drawn);
    }
    double low = all.narg() == 1 ? 1 : Math.floor(number(all, 1));
    double high = Math.floor(number(all, all.narg() == 1 ? 1 : 2));
    if (low > high) {
      throw new BadArgumentException(all.narg(), "interval is empty");
    }
    return LuaValue.valueOf(low + Math.floor(drawn * (high - low + 1)));
  }
}
