package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.request.Outcome;
import aitta.server.frontend.redis.CommandRunner.RefusedCommands;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.support.security.Protection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the replies to Redis commands, with {@link Transcript transcripts} where possible. */
class CommandsTest {
  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);
  @RegisterExtension static final RunningRedis BRIEF_RETRIES = RunningRedis.withBriefRetries();

  private static final String WORKS = chapter("Supported commands");
  private static final String REFUSED = chapter("Unsupported commands");

  private static String chapter(String title) {
    try {
      String page = Files.readString(Path.of("src/site/markdown/redis.md"));
      return page.split("\n## " + title + "\n")[1].split("\n## ")[0];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static List<String> transcripts() {
    return Transcript.ALL;
  }

  @ParameterizedTest
  @MethodSource("transcripts")
  void repliesMatchThoseRecordedFromARealRedisServer(String name) {
    try (RespClient client = REDIS.connect()) {
      Transcript.check(name, client, "k");
    }
  }

  @Test
  void findingsOfTheDifferentialTestStayFixed() {
    try (RespClient client = REDIS.connect()) {
      Transcript.check("findings", client, "k");
    }
  }

  @Test
  void everyRedisCommandIsSupportedOrExplicitlyRefused() {
    CommandTable table = CommandTable.all();
    for (String line : Transcript.lines("commands")) {
      String name = line.split(" ")[0].toUpperCase(Locale.ROOT);
      Command command = table.find(name.getBytes(StandardCharsets.US_ASCII));
      if (command == null) {
        assertThat(RefusedCommands.instead(name)).as(line).isNotNull();
        assertThat(REFUSED).containsPattern("[` ]" + name + "[` ]");
      } else {
        KeySpec keys = command.keys();
        assertThat(List.of(command.arity(), keys.first(), keys.last(), keys.step()))
            .asString()
            .isEqualTo(List.of(line.split(" ")).subList(1, 5).toString());
      }
    }
    for (Command command : table.commands()) {
      assertThat(WORKS).containsPattern("[` ]" + command.name() + "[` ]");
    }
  }

  @Test
  void serverIdentifiesItselfAsRedis() {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("HELLO"))
          .startsWith("[\"server\", \"redis\", \"version\", \"7.2.0\", \"proto\", 2,");
      assertThat(client.ask("INFO", "server")).contains("redis_version:7.2.0");
      assertThat(client.ask("COMMAND")).contains("[\"get\", 2, [+readonly], 1, 1, 1]");
      assertThat(client.ask("COMMAND", "DOCS")).startsWith("-ERR unknown subcommand");
      Transcript.check("connections", client, "k");
      assertThat(client.read()).isEqualTo("end");
    }
  }

  @Test
  void repliesUseResp3DataTypesAfterTheClientNegotiatesResp3() {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("HELLO", "3", "SETNAME", "me")).contains("\"proto\": 3");
      assertThat(client.ask("CLIENT", "GETNAME")).isEqualTo("\"me\"");
      assertThat(client.ask("INFO")).startsWith("=\"txt:# Server");
      Transcript.check("version-3", client, "k");
    }
  }

  @Test
  void scanCursorCanBeContinuedOnAnotherConnection() {
    Set<String> found = new HashSet<>();
    try (RespClient one = REDIS.connect();
        RespClient other = REDIS.connect()) {
      for (int i = 0; i < 2500; i++) {
        one.send("SET", "user:" + i, "x");
      }
      for (int i = 0; i < 2500; i++) {
        assertThat(one.read()).isEqualTo("+OK");
      }
      one.ask("SADD", "tags", "a");
      assertThat(one.ask("DBSIZE")).isEqualTo("2501");
      assertThat(one.ask("KEYS", "t*")).isEqualTo("[\"tags\"]");
      String cursor = "0";
      int steps = 0;
      do {
        String reply = (steps++ % 2 == 0 ? one : other).ask("SCAN", cursor, "MATCH", "user:*");
        String[] parts = reply.replaceAll("[\\[\\]\" ]", "").split(",");
        cursor = parts[0];
        assertThat(Long.parseLong(cursor)).isLessThan(1L << 53);
        found.addAll(List.of(parts).subList(1, parts.length));
      } while (!cursor.equals("0"));
      assertThat(steps).isEqualTo(3);
      assertThat(found).hasSize(2500);
      assertThat(one.ask("SCAN", "x")).startsWith("-ERR invalid cursor");
    }
  }

  /**
   * The client sends the steps of one scan alternately to two nodes, so each node must continue
   * from a cursor that the other node issued.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void scanMissesNoElementWhileElementsAreDeletedConcurrently(boolean isOfFields) {
    RunningRedis other = new RunningRedis(Protection.NONE);
    other.backend.script =
        request -> CompletableFuture.completedFuture(REDIS.store.doneByAnother(request));
    try (RespClient client = REDIS.connect();
        RespClient next = other.connect()) {
      for (int i = 0; i < 5000; i++) {
        String name = "user:" + i % 5000;
        client.send(isOfFields ? new String[] {"SADD", "s", name} : new String[] {"SET", name, ""});
      }
      for (int i = 0; i < 5000; i++) {
        client.read();
      }
      Set<String> found = new HashSet<>();
      String cursor = "0";
      for (int step = 0; step == 0 || !cursor.equals("0"); step++) {
        RespClient asked = step % 2 == 0 ? client : next;
        String reply = isOfFields ? asked.ask("SSCAN", "s", cursor) : asked.ask("SCAN", cursor);
        String[] parts = reply.replaceAll("[\\[\\]\" ]", "").split(",");
        cursor = parts[0];
        for (String name : List.of(parts).subList(1, parts.length)) {
          found.add(name);
          if (name.endsWith("7")) { // Delete some keys during the scan, as a cleanup job would.
            client.ask(isOfFields ? new String[] {"SREM", "s", name} : new String[] {"DEL", name});
          }
        }
        assertThat(step).isLessThan(20);
      }
      assertThat(found).hasSize(5000);
    } finally {
      other.stop(Duration.ZERO);
    }
  }

  @Test
  void flushdbClearsOneDatabaseAndFlushallClearsAll() {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("RANDOMKEY")).isEqualTo("nil");
      client.ask("SELECT", "3");
      client.ask("SET", "b", "2");
      assertThat(client.ask("RANDOMKEY")).isEqualTo("\"b\"");
      client.ask("SELECT", "0");
      client.ask("SET", "a", "1");
      assertThat(client.ask("FLUSHDB", "NOW")).isEqualTo("-ERR syntax error");
      assertThat(client.ask("FLUSHDB")).isEqualTo("+OK");
      assertThat(client.ask("KEYS", "*")).isEqualTo("[]");
      client.ask("SELECT", "3");
      assertThat(client.ask("DBSIZE")).isEqualTo("1");
      client.ask("SELECT", "0");
      assertThat(client.ask("FLUSHALL", "ASYNC")).isEqualTo("+OK");
      client.ask("SELECT", "3");
      assertThat(client.ask("DBSIZE")).isEqualTo("0");
    }
  }

  @Test
  void scanStartsFromTheBeginningIfGivenACursorFromHscan() {
    try (RespClient client = REDIS.connect()) {
      for (int i = 1000; i <= 2000; i++) {
        client.send("HSET", "hash", "" + i, "x");
      }
      for (int i = 1000; i <= 2000; i++) {
        assertThat(client.read()).isEqualTo("1");
      }
      String cursor = client.ask("HSCAN", "hash", "0").split("\"")[1];
      assertThat(cursor).isNotEqualTo("0");
      assertThat(client.ask("SCAN", cursor)).isEqualTo("[\"0\", [\"hash\"]]");
    }
  }

  @Test
  void memoryUsageCommandCountsHashFieldsAndStreamConsumerGroups() {
    try (RespClient client = REDIS.connect()) {
      client.ask("HSET", "h", "a", "x".repeat(1000), "b", "x".repeat(1000));
      assertThat(Long.parseLong(client.ask("MEMORY", "USAGE", "h", "SAMPLES", "0")))
          .isBetween(2000L, 2500L);
      client.ask("XADD", "s", "1", "n", "1");
      long before = Long.parseLong(client.ask("MEMORY", "USAGE", "s"));
      client.ask("XGROUP", "CREATE", "s", "g", "0");
      assertThat(Long.parseLong(client.ask("MEMORY", "USAGE", "s"))).isGreaterThan(before);
    }
  }

  @Test
  void eachRedisDatabaseIsStoredInItsOwnBucket() {
    try (RespClient client = REDIS.connect()) {
      client.ask("SELECT", "3");
      client.ask("SET", "a", "1");
      assertThat(REDIS.store.has("redis-3", "a")).isTrue();
    }
  }

  @Test
  void internalErrorCountsAsAFailureUnlessAScriptHasForgedIt() {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("EVAL", "return {err='ERR internal error'}", "0"))
          .startsWith("-ERR internal error");
      assertThat(REDIS.failures).hasValue(0);
    }
    answerWith(new Outcome.Failed("a bug"));
    assertThat(askConcurrently("GET a")).containsOnly("-ERR internal error: a bug");
    assertThat(BRIEF_RETRIES.failures).hasValue(1);
  }

  @Test
  void retryableErrorsAreReturnedOnlyIfTheCommandHadNoEffect() {
    String[] commands = {"GET a", "HGETALL a", "SET a 1", "INCR a"};
    answerWith(new Outcome.QuorumNotMet(2, 1, "too few"));
    assertThat(askConcurrently(commands))
        .containsExactly(
            "-CLUSTERDOWN too few", "-CLUSTERDOWN too few", "-ERR too few", "-ERR too few");
    answerWith(new Outcome.Overloaded("busy"));
    assertThat(askConcurrently(commands)).containsOnly("-TRYAGAIN busy; nothing was done");
    BRIEF_RETRIES.backend.script =
        request -> {
          throw new IllegalStateException("a defect");
        };
    assertThat(askConcurrently(commands)).allMatch(one -> one.startsWith("-ERR internal error"));
    BRIEF_RETRIES.backend.notReady = "no ring yet";
    assertThat(askConcurrently(commands)).containsOnly("-LOADING no ring yet");
  }

  /**
   * Sends each command on its own connection, so that the node's retries overlap, and checks that
   * the connections stay usable.
   */
  private static List<String> askConcurrently(String... commands) {
    List<RespClient> clients =
        Stream.of(commands)
            .map(command -> BRIEF_RETRIES.connect().send(command.split(" ")))
            .toList();
    try {
      List<String> replies = clients.stream().map(RespClient::read).toList();
      assertThat(clients).extracting(client -> client.ask("PING")).containsOnly("+PONG");
      return replies;
    } finally {
      clients.forEach(RespClient::close);
    }
  }

  @Test
  void internalRetriesOfACommandShareOneDeadline() {
    List<Long> deadlines = new CopyOnWriteArrayList<>();
    REDIS.backend.script =
        request -> {
          deadlines.add(
              REDIS.backend.scope.startNanos().orElseThrow() + request.timeout().toNanos());
          return CompletableFuture.completedFuture(
              deadlines.size() < 3 ? new Outcome.Overloaded("busy") : REDIS.store.done(request));
        };
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("GET", "a")).isEqualTo("nil");
    }
    assertThat(deadlines).hasSize(3).containsOnly(deadlines.get(0));
  }

  @Test
  void partiallyAppliedCommandReturnsANonRetryableError() {
    try (RespClient client = REDIS.connect()) {
      for (Outcome refusal :
          List.of(new Outcome.Overloaded("busy"), new Outcome.NotReady("busy"))) {
        REDIS.backend.script =
            request ->
                CompletableFuture.completedFuture(
                    request.key().bucket().equals("redis-7") ? refusal : REDIS.store.done(request));
        assertThat(client.ask("FLUSHALL"))
            .isEqualTo("-ERR the command was only partially applied: busy");
      }
    }
  }

  private static void answerWith(Outcome outcome) {
    BRIEF_RETRIES.backend.script = request -> CompletableFuture.completedFuture(outcome);
  }

  @Test
  void overlongKeyIsRejectedByWritesAndTreatedAsMissingByReads() {
    String key = "k".repeat(5_000);
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("SET", key, "x")).isEqualTo("-ERR a key has 1 to 1024 bytes, not 5000");
      assertThat(client.ask("ZADD", key, "1", "x")).startsWith("-ERR a key has");
      for (String command : List.of("GET", "DEL", "EXISTS", "TTL", "HGETALL", "LPOP", "MGET")) {
        assertThat(client.ask(command, key)).isEqualTo(client.ask(command, "absent"));
      }
      client.ask("SET", "short", "x");
      assertThat(client.ask("RENAME", "short", key)).startsWith("-ERR a key has");
      assertThat(client.ask("DEL", key, "short")).endsWith("1");
    }
  }

  @Test
  void keyAndValueSizeLimitsAreEnforced() {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("SET", "", "x")).startsWith("-ERR a key has 1 to 1024 bytes, not 0");
      assertThat(client.ask("SADD", "s", "x".repeat(1 << 20)))
          .isEqualTo(client.ask("SCARD", "s"))
          .endsWith("1");
      assertThat(client.ask("SADD", "s", "x".repeat((1 << 20) + 1)))
          .startsWith("-ERR string exceeds");
      assertThat(client.ask("SET", "a", "x".repeat((1 << 20) + 1)))
          .startsWith("-ERR string exceeds maximum allowed size");
      assertThat(client.ask("SET", "a", "x".repeat(1 << 20))).isEqualTo("+OK");
      assertThat(client.ask("APPEND", "a", "x")).startsWith("-ERR string exceeds");
    }
  }

  @Test
  void nothingIsWrittenIfOneOfSeveralValuesIsTooLarge() {
    String large = "x".repeat((1 << 20) + 1);
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("MSET", "a", "1", "b", large)).startsWith("-ERR string exceeds");
      assertThat(client.ask("HSET", "a", "f", "1", "g", large)).startsWith("-ERR string exceeds");
      assertThat(client.ask("HMSET", "a", "f", "1", "g", large)).startsWith("-ERR string exceeds");
      assertThat(client.ask("EXISTS", "a")).isEqualTo("0");
    }
  }
}
