package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.security.AuditEvent;
import aitta.server.support.security.BadCredentialsException;
import aitta.server.support.security.Grant;
import aitta.server.support.security.Protection;
import aitta.server.support.security.Role;
import aitta.server.support.security.TokenTable;
import aitta.server.support.security.TokenText;
import aitta.server.support.security.TokensFile;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests authentication with tokens, and the role that each Redis command requires. */
class AccessTest {
  private static final Queue<AuditEvent> AUDIT = new ConcurrentLinkedQueue<>();
  private static final Random RANDOM = new Random(5);
  private static final String READER = TokenText.fresh("reader", RANDOM);
  private static final String WRITER = TokenText.fresh("writer", RANDOM);
  private static volatile TokenTable tokens = table(READER, WRITER);
  private static final AtomicInteger LOOKUPS_UNTIL_REVOCATION =
      new AtomicInteger(Integer.MAX_VALUE);

  @RegisterExtension
  static final RunningRedis REDIS =
      new RunningRedis(new Protection(AccessTest::lookUp, null, AUDIT::add));

  private static TokenTable lookUp() {
    return LOOKUPS_UNTIL_REVOCATION.decrementAndGet() > 0
        ? tokens
        : table(TokenText.fresh("reader", RANDOM), WRITER);
  }

  private static TokenTable table(String reader, String writer) {
    List<Grant> reads = List.of(new Grant(Role.READER, ""));
    List<Grant> writes = List.of(new Grant(Role.WRITER, "redis-1"));
    try {
      return TokensFile.parse(
          TokensFile.line("reader", TokenText.hash(reader), reads)
              + "\n"
              + TokensFile.line("writer", TokenText.hash(writer), writes));
    } catch (BadCredentialsException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void redisCommandsAreRejectedUntilTheClientAuthenticates() {
    try (RespClient client = REDIS.connect()) {
      for (Command command : CommandTable.all().commands()) {
        if (command.access() != Command.Access.OPEN) {
          String[] words = new String[Math.abs(command.arity())];
          Arrays.fill(words, "1");
          words[0] = command.name();
          assertThat(client.ask(words)).isEqualTo("-NOAUTH Authentication required.");
        }
      }
      assertThat(client.ask("HELLO", "3")).startsWith("-NOAUTH HELLO must be called with");
      assertThat(client.ask("AUTH", "reader.wrong")).startsWith("-WRONGPASS ");
      assertThat(client.ask("AUTH", "writer", READER)).startsWith("-WRONGPASS ");
      assertThat(AUDIT).extracting(AuditEvent::status).contains(401);
      assertThat(client.ask("ECHO", "x".repeat(20_000)))
          .isEqualTo("-ERR Protocol error: invalid bulk length");
    }
    assertThat(REDIS.backend.requests).isEmpty();
  }

  @Test
  void redisCommandsRequireTheSameRolesAsTheHttpApi() {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("AUTH", READER)).isEqualTo("+OK");
      assertThat(client.ask("GET", "a")).isEqualTo("nil");
      assertThat(client.ask("SET", "a", "1"))
          .isEqualTo("-NOPERM User reader has no permissions to run the 'set' command");
      assertThat(AUDIT).extracting(AuditEvent::status).contains(403);
      assertThat(client.ask("HELLO", "2", "AUTH", "default", WRITER)).startsWith("[\"server\"");
      assertThat(client.ask("GET", "a")).startsWith("-NOPERM");
      client.ask("SELECT", "1");
      assertThat(client.ask("SET", "a", "1")).isEqualTo("+OK");
      assertThat(client.ask("COPY", "a", "b", "DB", "0")).startsWith("-NOPERM");
    }
  }

  @Test
  void slowLogRequiresTheAdminRole() {
    try (RespClient client = REDIS.connect()) {
      for (String token : List.of(READER, WRITER)) {
        client.ask("AUTH", token);
        for (String subcommand : List.of("GET", "LEN", "RESET")) {
          assertThat(client.ask("SLOWLOG", subcommand)).startsWith("-NOPERM");
        }
      }
    }
  }

  @Test
  void readOnlyUserCanInspectButNotChangeConsumerGroupsAndHyperLogLogs() {
    try (RespClient client = REDIS.connect()) {
      client.ask("AUTH", READER);
      for (String write :
          List.of(
              "XGROUP CREATE s g 0",
              "XREADGROUP GROUP g c STREAMS s >",
              "XACK s g 1",
              "XCLAIM s g c 0 1",
              "XAUTOCLAIM s g c 0 0",
              "PFADD h",
              "PFMERGE h")) {
        assertThat(client.ask(write.split(" "))).as(write).startsWith("-NOPERM");
      }
      assertThat(client.ask("XPENDING", "s", "g")).startsWith("-NOGROUP");
      assertThat(client.ask("PFCOUNT", "h")).isEqualTo("0");
      assertThat(client.ask("MEMORY", "USAGE", "h")).isEqualTo("nil");
    }
  }

  @Test
  void luaScriptRunsWithThePermissionsOfTheCallingClient() {
    String[] write = {"EVAL", "return redis.call('SET', 'a', '1')", "0"};
    try (RespClient client = REDIS.connect()) {
      client.ask("AUTH", READER);
      assertThat(client.ask("EVAL", "return redis.call('EXISTS', 'b')", "0")).isEqualTo("0");
      assertThat(client.ask(write)).startsWith("-ERR Write commands are not allowed");
      client.ask("MULTI");
      client.ask(write);
      assertThat(client.ask("EXEC")).startsWith("[-ERR Write commands are not allowed");
      client.ask("AUTH", WRITER);
      assertThat(client.ask(write)).startsWith("-NOPERM");
      client.ask("SELECT", "1");
      assertThat(client.ask(write)).isEqualTo("+OK");
    }
  }

  @Test
  void clientsCanListAndKillOnlyConnectionsWithTheSameToken() {
    try (RespClient reader = REDIS.connect();
        RespClient writer = REDIS.connect()) {
      reader.ask("AUTH", READER);
      writer.ask("AUTH", WRITER);
      assertThat(reader.ask("CLIENT", "LIST")).contains(" user=reader ").doesNotContain("writer");
      String id = writer.ask("CLIENT", "ID");
      assertThat(reader.ask("CLIENT", "KILL", "ID", id)).isEqualTo("0");
      assertThat(writer.ask("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void revokedTokenStopsWorkingOnExistingConnections() {
    try (RespClient client = REDIS.connect()) {
      client.ask("AUTH", READER);
      assertThat(client.ask("PING")).isEqualTo("+PONG");
      tokens = table(TokenText.fresh("reader", RANDOM), WRITER);
      assertThat(client.ask("PING")).startsWith("-NOAUTH");
    } finally {
      tokens = table(READER, WRITER);
    }
  }

  @Test
  void tokenMayBeRevokedAtAnyStepOfACommand() {
    for (int step = 1; step <= 10; step++) {
      try (RespClient client = REDIS.connect()) {
        client.ask("AUTH", READER);
        LOOKUPS_UNTIL_REVOCATION.set(step);
        assertThat(client.ask("EVAL", "return 1", "0"))
            .isIn("1", "-NOAUTH Authentication required.");
      } finally {
        LOOKUPS_UNTIL_REVOCATION.set(Integer.MAX_VALUE);
      }
    }
  }

  @Test
  void pubSubIsIsolatedPerRedisDatabaseWhenAccessControlIsEnabled() {
    String[] news = {"PUBLISH", "news", "1"};
    try (RespClient reader = REDIS.connect();
        RespClient writer = REDIS.connect()) {
      reader.ask("AUTH", READER);
      writer.ask("AUTH", WRITER);
      assertThat(writer.ask("SUBSCRIBE", "news")).startsWith("-NOPERM");
      assertThat(writer.ask(news)).startsWith("-NOPERM");
      writer.ask("SELECT", "1");
      assertThat(reader.ask(news)).startsWith("-NOPERM");
      assertThat(reader.ask("CONFIG", "SET", "notify-keyspace-events", "KEA"))
          .startsWith("-NOPERM");
      assertThat(writer.ask("CONFIG", "SET", "notify-keyspace-events", "KEA")).isEqualTo("+OK");
      assertThat(reader.ask("CONFIG", "GET", "notify-keyspace-events")).contains("\"\"");
      reader.ask("HELLO", "3");
      reader.ask("SUBSCRIBE", "news");
      assertThat(reader.ask("SELECT", "1")).startsWith("-ERR each database has its own channels");
      assertThat(writer.ask(news)).isEqualTo("0");
      reader.ask("UNSUBSCRIBE");
      reader.ask("SELECT", "1");
      reader.ask("SUBSCRIBE", "news");
      assertThat(writer.ask(news)).isEqualTo("1");
      assertThat(reader.read()).isEqualTo(">[\"message\", \"news\", \"1\"]");
    }
  }

  @Test
  void subscriberIsDisconnectedWhenItsTokenIsRevoked() {
    try (RespClient client = REDIS.connect()) {
      client.ask("AUTH", READER);
      client.ask("SUBSCRIBE", "news");
      tokens = table(TokenText.fresh("reader", RANDOM), WRITER);
      assertThat(client.read()).isEqualTo("end");
    } finally {
      tokens = table(READER, WRITER);
    }
  }
}
