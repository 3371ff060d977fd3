package aitta.server.frontend.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.strong.row.Meter;
import aitta.core.strong.row.RefusedError;
import aitta.server.frontend.redis.WatchedMeter;
import aitta.server.frontend.redis.protocol.RespWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** Runs scripts against a {@link Meter} that counts its checks instead of time. */
class MeteredScriptsTest {
  private static final int MIB = 1 << 20;
  private static final LuaScripts SCRIPTS = new LuaScripts();
  private static final List<byte[]> TEXTS =
      Stream.of("a".repeat(50_000), "%1".repeat(2_000), "(.)")
          .map(text -> text.getBytes(ISO_8859_1))
          .toList();

  /** A long text, a long replacement, a pattern, a large number, and two tables that expand. */
  private static final List<String> ARGUMENTS =
      List.of("ARGV[1]", "ARGV[2]", "ARGV[3]", "2^30", "wide()", "deep()");

  private static final String TABLES =
      "local function wide() local t = {} for i = 1, 300 do t[i] = ARGV[1] end return t end "
          + "local function deep() local t = {1} for i = 1, 15 do t = {t, t, t, t} end return t end ";

  private static String run(Meter meter, String script) {
    try {
      RespWriter out = new RespWriter(meter, Long.MAX_VALUE);
      out.writeResultOf(() ->
          SCRIPTS.run(
              script.getBytes(ISO_8859_1),
              List.of(),
              TEXTS,
              (command, protocol) -> "+OK\r\n".getBytes(ISO_8859_1),
              meter));
      return new String(out.takeAll(), ISO_8859_1).strip();
    } catch (RefusedError e) {
      return e.getMessage();
    }
  }

  private static String run(String script) {
    return run(new WatchedMeter(4 * MIB, 1_000_000).meter(), script);
  }

  private static List<String> functions(String prefix, LuaTable library) {
    List<String> names = new ArrayList<>();
    for (Varargs next = library.next(LuaValue.NIL);
        !next.isnil(1);
        next = library.next(next.arg1())) {
      String name = prefix + next.arg1().tojstring();
      if (next.arg(2) instanceof LuaTable nested) {
        names.addAll(functions(name + ".", nested));
      } else if (next.arg(2).isfunction()) {
        names.add(name);
      }
    }
    return names;
  }

  @Tag("extended")
  @Test
  void noFunctionAllocatesMuchMoreThanItsBudgetBetweenTwoChecks() {
    List<String> lists = new ArrayList<>(ARGUMENTS);
    for (String first : ARGUMENTS) {
      lists.add(first + ", unpack(wide())");
      for (String second : ARGUMENTS) {
        lists.add(first + ", " + second);
        lists.add(first + ", " + second + ", ARGV[2]");
        lists.add(first + ", 1, " + second);
      }
    }
    lists.add("('%q'):rep(300), unpack(wide())");
    lists.add("('c0'):rep(300), unpack(wide())");
    List<String> functions = functions("", BaseFunctions.ALL);
    assertThat(functions).contains("pcall", "string.rep", "cjson.encode");
    run("return {pcall(error), ('%d'):format(1), cjson.decode('[1]')}"); // loads classes
    SoftAssertions all = new SoftAssertions();
    for (String function : functions) {
      for (String arguments : lists) {
        String call = function + "(" + arguments + ")";
        WatchedMeter watched = new WatchedMeter(MIB, 100);
        run(watched.meter(), TABLES + "return {" + call + "}");
        long most = watched.mostBetweenChecks();
        if (most > 3 * MIB) {
          all.fail("%s allocated %d bytes between two checks", call, most);
        }
      }
    }
    all.assertAll();
  }

  /** Each script allocates little, so only its polls can stop it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "ARGV[1]:find(ARGV[1]:sub(25000) .. 'b', 1, true)",
        "('b'):rep(200):find('[' .. ARGV[1] .. ']')",
        "ARGV[1]:find('(a*)%1b')",
        "('b'):rep(200):gsub('()', ('%0'):rep(25000))",
        "local s = ('1'):rep(50000) for i = 1, 200 do local n = s + 1 end",
        "loadstring((' '):rep(100000))",
      })
  void longWorkInFewInstructionsIsStoppedAtTheTimeLimit(String script) {
    assertThat(run(new WatchedMeter(64 * MIB, 50).meter(), script))
        .isEqualTo("the script has run for more than 50 ms");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local s, t = ('x'):rep(1e5), {} for i = 1, 2e4 do t[i] = s:sub(1, 4e4) end",
        "local t = {} for i = 1, 200 do t[i] = ('x'):rep(1e5):sub(1, 6e4) end",
        "local t = {} for i = 1, 200 do t[ARGV[1] .. i] = true end",
        "local t = {} for i = 1, 200 do t = setmetatable({}, {t, ARGV[1] .. i}) end",
        "local t, j = {}, cjson.encode(ARGV[1]) for i = 1, 200 do t[i] = cjson.decode(j) end",
        "local t = {} for i = 1, 200 do t[i] = ARGV[1]:gmatch('b') end",
        "local t = {} for i = 1, 200 do t[i] = loadstring('return \"' .. ARGV[1] .. '\"') end",
        "local function f(n, ...) if n > 0 then f(n - 1, ARGV[1] .. n, ...) end end f(150)",
        // The callee drops its argument, but the interpreter still refers to it.
        "local g local function f(n, s) s = nil g(n - 1) end"
            + " g = function(n) if n > 0 then return f(n, ARGV[1] .. n) end end g(150)",
        "local function f(n) if n > 0 then ARGV[1]:gsub('^a', function() f(n - 1) end) end end f(150)",
      })
  void scriptThatHoldsTooMuchIsRefused(String script) {
    assertThat(run(script)).isEqualTo("the script needs more than 4 MiB");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local s = '' for i = 1, 1500 do s = s .. ('x'):rep(36) .. ',' end",
        "for i = 1, 1e5 do local t = {i, i + 0.5} end",
        "for i = 1, 2e4 do redis.call('SET', 'key' .. i, i) end",
        "local t = {} for i = 1, 1e4 do t[i] = i + 0.5 end cjson.decode(cjson.encode(t))",
        "ARGV[1]:gsub('.', '%0%0') ARGV[1]:gsub('.', function(c) return c .. c end)",
        "for i = 1, 20 do pcall(function() local s = ARGV[1]:rep(20) end) end",
      })
  void garbageIsNotHeldAgainstAScript(String script) {
    assertThat(run(script + " return 1")).isEqualTo(":1");
  }
}
