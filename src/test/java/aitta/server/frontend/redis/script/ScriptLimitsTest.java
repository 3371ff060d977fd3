package aitta.server.frontend.redis.script;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.strong.row.Meter;
import aitta.core.strong.row.RefusedError;
import aitta.server.frontend.redis.RespClient;
import aitta.server.frontend.redis.RunningRedis;
import aitta.server.frontend.redis.command.ScriptRunner;
import aitta.server.strong.execution.Meters;
import aitta.server.support.security.Protection;
import aitta.testing.TestLimits;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.luaj.vm2.LuaValue;

/** Tests the time, memory and stack limits and the sandbox of Lua scripts. */
class ScriptLimitsTest {
  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  private static final String CHANGE = "redis.call('SET', 'a', 'x') redis.call('DEL', 'b') ";

  private static String runAndAssertRolledBack(String script) {
    try (RespClient client = REDIS.connect()) {
      client.ask("SET", "a", "1");
      client.ask("SET", "b", "2");
      String reply = client.ask("EVAL", CHANGE + script, "0");
      assertThat(client.ask("MGET", "a", "b")).isEqualTo("[\"1\", \"2\"]");
      return reply;
    }
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "while true do end",
        "while true do pcall(function() while true do end end) end",
        "while true do pcall(error) end",
        "local function f() return f() end f()",
        "while true do redis.call('GET', 'a') end",
        "return (('a'):rep(3000)):find(('a*'):rep(20) .. 'b')",
        "return (('a'):rep(100000)):match('.-.-.-.-b')",
        "return (('a'):rep(100000)):gsub('a*a*a*a*b', '')",
        "local t = {} for i = 1, 1e5 do t[i] = i end"
            + " table.sort(t, function() while true do end end)",
        "local t = setmetatable({}, {__index = function(t, k) return t[k + 1] end})"
            + " while true do pcall(function() return t[1] end) end",
      })
  void longRunningScriptIsAbortedAtTheTimeLimit(String script) {
    REDIS.limitScripts();
    assertThat(runAndAssertRolledBack(script))
        .matches("-ERR the script has run for more than .* nothing was done");
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "return string.rep('x', 1e9)",
        "local s = ('x'):rep(1e7) local t = {} for i = 1, 20 do t[i] = s:gmatch('y') end",
        "return ('xy'):rep(2^31 - 1)",
        "local s = 'x' while true do s = s .. s end",
        "local s = 'x' while true do pcall(function() s = s .. s end) end",
        "local t = {} for i = 1, 1e9 do t[i] = i end",
        "local t = {} local function f(i) t[i] = i end for i = 1, 1e9 do f(i) end",
        "local t = {} while true do t = {t} end",
        "local t = {} while true do table.insert(t, 'x') end",
        "local t = {} while true do rawset(t, #t + 1, 'x') end",
        "local s = ('x'):rep(1e6) return s:gsub('x', s)",
        "local s = ('x'):rep(1e6) return table.concat({s,s,s,s,s,s,s,s,s,s,s,s,s,s,s,s}, s:rep(4))",
        "local s = ('x'):rep(1e6) local t = {} for i = 1, 99 do t[i] = s end return"
            + " cjson.encode(t)",
        "local s = ('x'):rep(1e6) local t = {} for i = 1, 99 do t[i] = s end return"
            + " cmsgpack.pack(t)",
        "return cjson.decode('[' .. ('1,'):rep(2e6) .. '1]')",
        "return cmsgpack.unpack(('\\145x'):rep(2e6))",
        "local f while true do local g = f f = function() return g end end",
        "local t = {} while true do t[#t + 1] = redis.call('GET', 'large') end",
      })
  void scriptIsAbortedAtTheMemoryLimit(String script) {
    byte[] reply = ("$1000000\r\n" + "x".repeat(1_000_000) + "\r\n").getBytes(US_ASCII);
    assertThatThrownBy(() ->
            new LuaScripts()
                .run(
                    script.getBytes(US_ASCII),
                    List.of(),
                    List.of(),
                    (command, protocol) -> reply,
                    Meters.running(64 << 20, TestLimits.WAIT)))
        .isInstanceOf(RefusedError.class)
        .hasMessage("the script needs more than 64 MiB");
  }

  @Test
  void smallNodeAbortsAScriptAtItsLowerLimit() {
    byte[] script = "return #('x'):rep(2e7)".getBytes(US_ASCII);
    assertThatThrownBy(() ->
            new LuaScripts()
                .run(script, List.of(), List.of(), null, Meters.running(16 << 20, TestLimits.WAIT)))
        .hasMessage("the script needs more than 16 MiB");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local function f() return 1 + f() end return f()",
        "local t = {} for i = 1, 7000 do t[i] = pcall end return pcall(unpack(t))",
        "local t = {} t[1] = t return t",
        "local t = {} t[1] = t return cjson.encode(t)",
        "return cjson.decode(('['):rep(5000))",
        "return cmsgpack.unpack(('\\145'):rep(5000))",
        "return loadstring(('('):rep(5000))()",
        "return loadstring('\\27Lua')()",
        "return unpack({}, 1, 1e8)",
        "local s = ('x'):rep(9) return s:match(('(x)'):rep(40))",
        "local t = {} for i = 1, 1e4 do t = setmetatable({}, {__call = t}) end return t()",
        "local t = {} for i = 1, 1e4 do t = setmetatable({}, {__index = t}) end return t.x",
      })
  void deepRecursionAndMalformedInputCauseNoInternalError(String script) {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("EVAL", script, "0"))
          .doesNotContain("internal error")
          .isNotEqualTo("end");
      assertThat(client.ask("PING")).isEqualTo("+PONG");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | a, | a=1",
        "return | ( | 1",
        "return | { | 1",
        "return | 1^ | 1",
        "return | 'not ' | 1",
        "'' | 'do ' | end",
        "'return 0x' | p | ''",
        "'return 1e' | + | ''",
        "goto | ' a goto' | ' b'",
        "'return f(1' | ',1' | )",
      })
  void sourceThatBreaksTheCompilerIsACompileError(String start, String repeated, String end) {
    String source = start + repeated.repeat(100_000) + end;
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("SCRIPT", "LOAD", source)).startsWith("-ERR Error compiling script");
      assertThat(client.ask("EVAL", source, "0")).startsWith("-ERR Error compiling script");
      assertThat(client.ask("EVAL", "return type(select(2, loadstring(ARGV[1])))", "0", source))
          .isEqualTo("\"string\"");
    }
  }

  /** LuaJ calls a function in tail position after it has left the caller's exception handler. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "tostring(setmetatable({}, {__tostring = tostring}))",
        "(function() local t = {} return setmetatable(t, {__call = t})() end)()",
        "table.foreach({[table.foreach] = 1}, next)",
        "select(2^31 - 1)",
        "string.rep('', 2^31)",
        "string.format('%99999999999d', 1)",
        "string.char(-1)",
        "string.byte('a', 2^31, -2^31)",
        "tonumber('1', 1e10)",
        "struct.unpack('c0', '')",
        "struct.unpack('i4', 'abcd', -2^31)",
        "struct.pack('i99999999999', 1)",
        "math.random(-2^31, 2^31)",
        "next({}, 1)",
        "loadstring('return 1', '')()",
        "redis.call('GET', cjson.null)",
      })
  void failureInALibraryFunctionIsALuaError(String call) {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("EVAL", "return " + call, "0"))
          .doesNotContain("internal error", "java.");
      assertThat(client.ask("EVAL", "return {pcall(function() return " + call + " end)}", "0"))
          .startsWith("[")
          .doesNotContain("java.");
    }
  }

  /** Loads LuaJ and the script classes afresh, as a node does that has just started. */
  @ParameterizedTest
  @ValueSource(strings = {"return ('abc'):upper()", "local s = 'abc' return s.upper(s)"})
  void firstScriptAfterAStartCanCallStringMethods(String script) throws Exception {
    URL[] code =
        Stream.of(LuaScripts.class, LuaValue.class, Caffeine.class)
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);
    try (URLClassLoader fresh = new URLClassLoader(code, ClassLoader.getPlatformClassLoader())) {
      Class<?> runner = fresh.loadClass(LuaScripts.class.getName());
      Class<?> host = fresh.loadClass(ScriptRunner.Host.class.getName());
      Class<?> meter = fresh.loadClass(Meter.class.getName());
      Object reply =
          runner
              .getMethod("run", byte[].class, List.class, List.class, host, meter)
              .invoke(
                  runner.getConstructor().newInstance(),
                  script.getBytes(US_ASCII),
                  List.of(),
                  List.of(),
                  null,
                  meter.getMethod("unlimited").invoke(null));
      assertThat(reply.toString()).doesNotContain("ERR");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "io",
        "debug",
        "package",
        "require",
        "luajava",
        "dofile",
        "loadfile",
        "print",
        "coroutine",
        "module",
        "setfenv",
        "getfenv",
        "newproxy",
        "collect"
      })
  void globalsThatCouldEscapeTheSandboxAreUndefined(String name) {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("EVAL", "return " + name, "0"))
          .contains("Script attempted to access nonexistent global variable '" + name + "'");
    }
  }

  @Test
  void luaOsLibraryExposesOnlyTheClockFunction() {
    String names = "local names = {} for name in pairs(os) do table.insert(names, name) end ";
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("EVAL", names + "return names", "0")).isEqualTo("[\"clock\"]");
      assertThat(client.ask("EVAL", "return os.execute('true')", "0")).contains("attempt to call");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rawset(_G, 'x', 1)",
        "os.clock = nil",
        "rawset(string, 'x', 1)",
        "table.insert(KEYS, 1) table.insert(table, 1)",
        "table.sort(redis)",
        "table.remove(redis)",
        "setmetatable(string, {})",
        "setmetatable(_G, {})",
        "getmetatable('').__index = {}",
        "rawset(getmetatable(''), '__index', {})",
        "cjson.encode = nil",
        "_G.redis = nil",
        "function tostring() end",
      })
  void scriptCannotModifySharedLibraries(String script) {
    try (RespClient client = REDIS.connect()) {
      String reply = client.ask("EVAL", script, "0");
      assertThat(reply.contains("Attempt to modify a readonly table") || reply.equals("nil"))
          .as(reply)
          .isTrue();
      assertThat(client.ask("EVAL", "return tostring(#redis + #table) .. ('x'):upper()", "0"))
          .isEqualTo("\"0X\"");
    }
  }

  @Test
  void scriptIsRolledBackIfItsWritesDoNotFitIntoOneRaftEntry() {
    assertThat(
            runAndAssertRolledBack(
                "local s = ('x'):rep(1e6) for i = 1, 30 do"
                    + " pcall(redis.call, 'SET', 'k' .. i, s) end"))
        .startsWith(
            "-ERR the changes are too large for one atomic write, split them up; nothing was done");
  }
}
