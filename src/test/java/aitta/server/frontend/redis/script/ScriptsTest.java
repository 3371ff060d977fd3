package aitta.server.frontend.redis.script;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.redis.RespClient;
import aitta.server.frontend.redis.RunningRedis;
import aitta.server.support.security.Protection;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the script commands with the kinds of script that applications use, such as locks and rate
 * limiters.
 */
class ScriptsTest {
  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  @Test
  void lockImplementedInLuaCanBeReleasedOrExtendedOnlyByItsHolder() {
    String release =
        "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1])"
            + " else return 0 end";
    String extend =
        """
        local holder = redis.call('GET', KEYS[1])
        if holder ~= ARGV[1] then
          return 0
        end
        return redis.call('PEXPIRE', KEYS[1], ARGV[2])
        """;
    try (RespClient client = REDIS.connect()) {
      client.ask("SET", "lock", "me", "PX", "1000000");
      assertThat(client.ask("EVAL", release, "1", "lock", "you")).isEqualTo("0");
      assertThat(client.ask("EVAL", extend, "1", "lock", "you", "9000000")).isEqualTo("0");
      assertThat(client.ask("EVAL", extend, "1", "lock", "me", "9000000")).isEqualTo("1");
      assertThat(Long.parseLong(client.ask("PTTL", "lock"))).isGreaterThan(1_000_000);
      assertThat(client.ask("EVAL", release, "1", "lock", "me")).isEqualTo("1");
      assertThat(client.ask("EXISTS", "lock")).isEqualTo("0");
    }
  }

  @Test
  void flagsInTheShebangLineOfALuaScriptAreIgnored() {
    String script = "#!lua flags=no-writes\nreturn redis.call('INCR', KEYS[1])";
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("EVAL", script, "1", "count")).isEqualTo("1");
    }
  }

  @Test
  void slidingWindowRateLimiterRejectsRequestsOverTheLimit() {
    String limit =
        """
        local time = redis.call('TIME')
        local now = time[1] * 1000 + math.floor(time[2] / 1000)
        redis.call('ZREMRANGEBYSCORE', KEYS[1], 0, now - ARGV[1])
        local count = redis.call('ZCARD', KEYS[1])
        if count < tonumber(ARGV[2]) then
          redis.call('ZADD', KEYS[1], now, now .. '-' .. count)
          redis.call('PEXPIRE', KEYS[1], ARGV[1])
          return {1, ARGV[2] - count - 1}
        end
        return {0, 0}
        """;
    try (RespClient client = REDIS.connect()) {
      for (String expected : new String[] {"[1, 2]", "[1, 1]", "[1, 0]", "[0, 0]", "[0, 0]"}) {
        assertThat(client.ask("EVAL", limit, "1", "window", "600000", "3")).isEqualTo(expected);
      }
      assertThat(client.ask("ZCARD", "window")).isEqualTo("3");
      assertThat(client.ask("ZRANGE", "window", "0", "0")).matches("\\[\"\\d{13}-0\"]");
    }
  }

  @Test
  void tokenBucketRateLimiterWrittenInLuaRefillsAsTimePasses() {
    String take =
        """
        local rate, capacity, wanted = tonumber(ARGV[1]), tonumber(ARGV[2]), tonumber(ARGV[3])
        local time = redis.call('TIME')
        local now = tonumber(time[1]) + tonumber(time[2]) / 1000000
        local bucket = redis.call('HMGET', KEYS[1], 'tokens', 'at')
        local tokens = tonumber(bucket[1]) or capacity
        local at = tonumber(bucket[2]) or now
        tokens = math.min(capacity, tokens + math.max(0, now - at) * rate)
        local allowed = tokens >= wanted
        if allowed then
          tokens = tokens - wanted
        end
        redis.call('HMSET', KEYS[1], 'tokens', tokens, 'at', now)
        redis.call('EXPIRE', KEYS[1], math.ceil(capacity / rate) * 2)
        return {allowed and 1 or 0, tostring(math.floor(tokens))}
        """;
    try (RespClient client = REDIS.connect()) {
      String[] ask = {"EVAL", take, "1", "bucket", "0.001", "10", "4"};
      assertThat(client.ask(ask)).isEqualTo("[1, \"6\"]");
      assertThat(client.ask(ask)).isEqualTo("[1, \"2\"]");
      assertThat(client.ask(ask)).isEqualTo("[0, \"2\"]");
      client.ask("HINCRBYFLOAT", "bucket", "at", "-3000"); // simulates 3000 s passing
      assertThat(client.ask(ask)).isEqualTo("[1, \"1\"]");
    }
  }

  @Test
  void evalshaRunsCachedScriptsUntilTheCacheIsFlushed() {
    String hash = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("SCRIPT", "FLUSH")).isEqualTo("+OK");
      assertThat(client.ask("EVALSHA", hash, "0"))
          .isEqualTo("-NOSCRIPT No matching script. Please use EVAL.");
      assertThat(client.ask("SCRIPT", "LOAD", "return 1")).isEqualTo('"' + hash + '"');
      assertThat(client.ask("EVALSHA", hash.toUpperCase(Locale.ROOT), "0")).isEqualTo("1");
      assertThat(client.ask("EVALSHA_RO", hash, "0")).isEqualTo("1");
      assertThat(client.ask("SCRIPT", "EXISTS", hash, "x")).isEqualTo("[1, 0]");
      assertThat(client.ask("SCRIPT", "LOAD", "return ("))
          .startsWith("-ERR Error compiling script");
      assertThat(client.ask("SCRIPT", "KILL")).startsWith("-NOTBUSY No scripts in execution");
      client.ask("SCRIPT", "FLUSH", "ASYNC");
      assertThat(client.ask("SCRIPT", "FLUSH", "NOW")).startsWith("-ERR SCRIPT FLUSH only");
      assertThat(client.ask("SCRIPT", "EXISTS", hash)).isEqualTo("[0]");
      client.ask("EVAL", "return 1", "0");
      assertThat(client.ask("EVALSHA", hash, "0")).isEqualTo("1");
    }
  }

  @Test
  void scriptsRunInTransactions() {
    try (RespClient client = REDIS.connect()) {
      client.ask("SCRIPT", "LOAD", "return redis.call('INCR', KEYS[1])");
      String hash = ScriptHash.of("return redis.call('INCR', KEYS[1])".getBytes(US_ASCII));
      client.ask("MULTI");
      assertThat(client.ask("SET", "n", "4")).isEqualTo("+QUEUED");
      assertThat(client.ask("EVALSHA", hash, "1", "n")).isEqualTo("+QUEUED");
      assertThat(client.ask("EVAL", "error('x')", "0")).isEqualTo("+QUEUED");
      assertThat(client.ask("EXEC")).startsWith("[+OK, 5, -ERR user_script:1: x");
    }
  }

  @Test
  void evalFailsIfTheKeyCountIsInvalidOrAReadOnlyScriptWrites() {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("EVAL", "return 1", "a"))
          .isEqualTo("-ERR value is not an integer or out of range");
      assertThat(client.ask("EVAL", "return 1", "-1"))
          .isEqualTo("-ERR Number of keys can't be negative");
      assertThat(client.ask("EVAL", "return 1", "3", "a"))
          .isEqualTo("-ERR Number of keys can't be greater than number of args");
      assertThat(client.ask("EVAL_RO", "return redis.call('SET', 'a', 1)", "0"))
          .startsWith("-ERR Write commands are not allowed from read-only scripts.");
    }
  }
}
