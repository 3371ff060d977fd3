package aitta.server.frontend.redis.datatype.dump;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.redis.RealRedis;
import aitta.server.frontend.redis.RespClient;
import aitta.server.frontend.redis.RunningRedis;
import aitta.server.support.security.Protection;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Moves keys of every type and encoding from a real Redis server to Aitta, and back. */
@Tag("external")
class MigrationTest {
  @RegisterExtension static final RunningRedis AITTA = new RunningRedis(Protection.NONE);
  @RegisterExtension static final RealRedis REDIS = new RealRedis();

  /**
   * The cases share one test, because Redis keeps the connection of {@code MIGRATE} open for ten
   * seconds, and each test waits until the clients of the previous one have left.
   */
  @TestFactory
  Stream<DynamicTest> largeKeySurvivesTheRoundTrip() {
    return Stream.of(
        roundTrip(10000, "'APPEND', 'k', text(100)"),
        roundTrip(7000, "'RPUSH', 'k', text(100)"),
        roundTrip(200000, "'RPUSH', 'k', i"),
        roundTrip(15, "'RPUSH', 'k', text(1000000)"),
        roundTrip(512, "'SADD', 'k', i * 2^40"),
        roundTrip(100000, "'SADD', 'k', text(20)"),
        roundTrip(128, "'HSET', 'k', text(64), -i * 1000"),
        roundTrip(50000, "'HSET', 'k', i, text(200)"),
        roundTrip(128, "'ZADD', 'k', i / 4, text(64)"),
        roundTrip(30000, "'ZADD', 'k', i / 4, text(20)"),
        roundTrip(
            50000, "'XADD', 'k', i, 'a', 1, 'b', 2, 'c', 3, 'd', 4, 'e', i % 7 == 0 and 'x' or 5"),
        roundTrip(1000, "'XADD', 'k', i, text(10), text(10000)"));
  }

  private static DynamicTest roundTrip(int count, String command) {
    return DynamicTest.dynamicTest(
        count + " times " + command, () -> fillAndMigrate(Integer.toString(count), command));
  }

  private static void fillAndMigrate(String count, String command) {
    try (RespClient redis = REDIS.connect();
        RespClient aitta = AITTA.connect()) {
      redis.ask("DEL", "k");
      aitta.ask("DEL", "k");
      String fill =
          "for i = 1, ARGV[1] do"
              + " local function text(n) return (i .. ('x'):rep(n)):sub(1, n) end"
              + " redis.call("
              + command
              + ") end";
      assertThat(redis.ask("EVAL", fill, "0", count)).isEqualTo("nil");
      assertRoundTrip(redis, aitta);
    }
  }

  /** The lengths are those around which an RDB string or a listpack changes its encoding. */
  @Test
  void elementsOfEveryBoundaryLengthSurviveTheRoundTrip() {
    try (RespClient redis = REDIS.connect();
        RespClient aitta = AITTA.connect()) {
      for (String command : new String[] {"RPUSH k %s", "HSET k %s %1$s", "XADD k * %s b c %1$s"}) {
        for (int boundary : new int[] {64, 128, 4096, 16_384, 65_536}) {
          for (int length = boundary - 8; length <= boundary + 1; length++) {
            redis.ask(command.formatted("a".repeat(length)).split(" "));
          }
        }
        assertRoundTrip(redis, aitta);
        redis.ask("DEL", "k");
      }
    }
  }

  private static void assertRoundTrip(RespClient redis, RespClient aitta) {
    String contents = contents(redis);
    String port = Integer.toString(AITTA.port());
    assertThat(redis.ask("MIGRATE", "127.0.0.1", port, "k", "0", "60000", "REPLACE"))
        .isEqualTo("+OK");
    assertThat(contents(aitta).equals(contents)).as("Aitta holds the same data").isTrue();
    String dump = aitta.ask("DUMP", "k");
    assertThat(redis.ask("RESTORE", "k", "0", dump.substring(1, dump.length() - 1)))
        .isEqualTo("+OK");
    assertThat(contents(redis).equals(contents)).as("Redis holds the same data").isTrue();
  }

  private static String contents(RespClient client) {
    return switch (client.ask("TYPE", "k")) {
      case "+string" -> client.ask("GET", "k");
      case "+list" -> client.ask("LRANGE", "k", "0", "-1");
      case "+zset" -> client.ask("ZRANGE", "k", "0", "-1", "WITHSCORES");
      case "+stream" -> client.ask("XRANGE", "k", "-", "+");
      case "+set" -> sorted(client.ask("SMEMBERS", "k"));
      default ->
          sorted(client.ask("HGETALL", "k").replaceAll("(\"[^\"]*\"), (\"[^\"]*\")", "$1=$2"));
    };
  }

  private static String sorted(String array) {
    return Stream.of(array.substring(1, array.length() - 1).split(", "))
        .sorted()
        .toList()
        .toString();
  }
}
