package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.fairness.Tenant;
import aitta.core.model.NodeId;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.http.TestHttpServer;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.support.config.HostPort;
import aitta.server.support.security.AuditEvent;
import aitta.server.support.security.BadCredentialsException;
import aitta.server.support.security.Grant;
import aitta.server.support.security.Protection;
import aitta.server.support.security.TokenTable;
import aitta.server.support.security.TokenText;
import aitta.server.support.security.TokensChanged;
import aitta.server.support.security.TokensFile;
import aitta.testing.TestLimits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests authentication with tokens, and the role that each Redis command requires. */
class AccessTest {
  private static final Queue<AuditEvent> AUDIT = new ConcurrentLinkedQueue<>();
  private static final Random RANDOM = new Random(5);
  private static final String READER = TokenText.fresh("reader", RANDOM);
  private static final String WRITER = TokenText.fresh("writer", RANDOM);
  private static final String ADMIN = TokenText.fresh("admin", RANDOM);
  private static final String TEAM = TokenText.fresh("team", RANDOM);
  private static final String TEAM_ROTATED = TokenText.fresh("rotated", RANDOM);
  private static final String TEAM_GRANTS = "admin:bucket=redis-1 admin:bucket=redis-cluster";
  private static final String ENDED = "end|-NOAUTH .*|-NOPERM .*";
  private static final NodeId NODE = new NodeId("n0");

  /**
   * Forms of commands that the walks send besides the shortest form of every command. Each command
   * that needs no role must appear here, because it has to check access by itself.
   */
  private static final List<String> FORMS =
      List.of(
          """
          ASKING, AUTH wrong, CLIENT LIST, CLIENT KILL USER admin, CLIENT KILL TYPE PUBSUB, \
          CLIENT KILL TYPE NORMAL, CLIENT PAUSE 100000, CLUSTER NODES, COMMAND, CONFIG GET *, \
          CONFIG SET notify-keyspace-events Kg, COPY 10 10 DB 10 REPLACE, DEBUG RELOAD, DISCARD, \
          ECHO 10, EXEC, HELLO 3, INFO everything, KEYS *, MONITOR, MOVE 10 10, MULTI, PING, \
          PSUBSCRIBE *, PUBSUB CHANNELS, PUNSUBSCRIBE *, QUIT, READONLY, READWRITE, RESET, ROLE, \
          SCAN 0, SCRIPT FLUSH, SCRIPT KILL, SELECT 10, SENTINEL MASTERS, SLOWLOG GET, \
          SORT 10 BY * GET *, SUNSUBSCRIBE 10, SWAPDB 1 10, TIME, UNSUBSCRIBE 10, UNWATCH, WAIT 1 0, \
          WAITAOF 1 1 0, XREAD BLOCK 0 STREAMS 10 $, XREADGROUP GROUP g c BLOCK 0 STREAMS 10 >\
          """
              .split(", "));

  private static volatile TokenTable tokens = table(READER, WRITER);
  private static final AtomicInteger LOOKUPS_UNTIL_REVOCATION =
      new AtomicInteger(Integer.MAX_VALUE);

  @RegisterExtension
  static final RunningRedis REDIS =
      new RunningRedis(new Protection(AccessTest::lookUp, null, AUDIT::add));

  @RegisterExtension
  static final RunningRedis CLUSTER =
      new RunningRedis(
          new Protection(() -> tokens, null, AUDIT::add),
          () ->
              new ClusterNodes(
                  NODE,
                  List.of(NODE),
                  Map.of(NODE, new HostPort("localhost", 1)),
                  Collections.nCopies(CommandStore.RANGES, NODE)));

  @AfterEach
  void restoreTokensAndSettings() {
    tokens = table(READER, WRITER);
    REDIS.backend.administration.settings.remove(RuntimeSetting.keyEventsOf("redis-1"));
    REDIS.backend.administration.settings.remove(RuntimeSetting.keyEventsOf("redis-10"));
  }

  private static TokenTable lookUp() {
    return LOOKUPS_UNTIL_REVOCATION.decrementAndGet() > 0
        ? tokens
        : table(TokenText.fresh("reader", RANDOM), WRITER);
  }

  private static TokenTable table(String reader, String writer) {
    return table(
        Map.of(reader, "reader", writer, "writer:redis-1", ADMIN, "admin", TEAM, TEAM_GRANTS));
  }

  /** Builds a table from tokens and their grants, which are separated by spaces. */
  private static TokenTable table(Map<String, String> grants) {
    StringJoiner lines = new StringJoiner("\n");
    grants.forEach((token, text) ->
        lines.add(
            TokensFile.line(
                token.substring(0, token.indexOf('.')),
                TokenText.hash(token),
                Stream.of(text.split(" ")).map(Grant::parse).toList())));
    try {
      return TokensFile.parse(lines.toString());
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
          .isEqualTo(
              "-NOPERM User reader lacks the role writer on database 0; select another database,"
                  + " or ask for the grant writer:bucket=redis-0");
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
    }
  }

  @Test
  void tokenMayBeRevokedAtAnyStepOfACommand() {
    for (int step = 1; step <= 10; step++) {
      try (RespClient client = REDIS.connect()) {
        client.ask("AUTH", READER);
        LOOKUPS_UNTIL_REVOCATION.set(step);
        assertThat(client.ask("EVAL", "return 1", "0"))
            .isIn("1", "-NOAUTH Authentication required.", "end");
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
    }
  }

  private static void changeTokens(Map<String, String> grants) {
    tokens = table(grants);
    TestHttpServer.SYSTEM.getEventStream().publish(TokensChanged.INSTANCE);
  }

  private static RespClient connect(String token, int database) {
    RespClient client = REDIS.connect();
    client.pipeline(List.of("AUTH " + token, "SELECT " + database));
    assertThat(client.read(2)).containsOnly("+OK");
    return client;
  }

  private static void awaitBlockedClients(int count) {
    await()
        .until(() ->
            REDIS.traffic.sessions().stream().filter(one -> one.blockingState().isBlocked()).count()
                == count);
  }

  /** Returns {@link #FORMS}, and every command of the table with {@code argument} as arguments. */
  private static List<String> everyCommand(String argument) {
    List<String> all = new ArrayList<>(FORMS);
    for (Command command : CommandTable.all().commands()) {
      if (command.access().role() == null) {
        assertThat(FORMS.stream().map(form -> form.split(" ")[0])).contains(command.name());
      }
      all.add(command.name() + (" " + argument).repeat(Math.abs(command.arity()) - 1));
    }
    return all;
  }

  /** Sends commands on a new connection of the team, and returns all replies. */
  private static String repliesOfTeam(int database, List<List<String>> commands) {
    try (RespClient client = connect(TEAM, database)) {
      client.sendAll(commands).finish(); // The close ends a blocking command.
      StringJoiner replies = new StringJoiner("\n");
      for (String reply = client.read(); !reply.equals("end"); reply = client.read()) {
        replies.add(reply);
      }
      return replies.toString();
    }
  }

  @Test
  void noCommandReadsOrAffectsADatabaseWithASimilarName() {
    try (RespClient owner = connect(ADMIN, 10);
        RespClient listener = connect(ADMIN, 10)) {
      owner.ask("MSET", "10", "secret", "secret", "secret");
      owner.ask("CONFIG", "SET", "notify-keyspace-events", "KEA");
      String script = owner.ask("SCRIPT", "LOAD", "return 7").replace("\"", "");
      listener.pipeline(List.of("CLIENT SETNAME secret", "SUBSCRIBE 10 secret")).read(3);
      REDIS.backend.requests.clear();

      for (String line : everyCommand("10")) {
        List<String> command = List.of(line.split(" "));
        List<String> inScript =
            new ArrayList<>(List.of("EVAL", "return redis.call(unpack(ARGV))", "0"));
        inScript.addAll(command);
        List<List<String>> inTransaction =
            List.of(List.of("MULTI"), List.of("SELECT", "10"), command, List.of("EXEC"));
        String inOther = repliesOfTeam(10, List.of(command));
        assertThat(
                List.of(
                    inOther,
                    repliesOfTeam(1, List.of(command)),
                    repliesOfTeam(1, List.of(inScript)),
                    repliesOfTeam(1, inTransaction)))
            .as(line)
            .noneMatch(replies -> replies.matches("(?s).*(secret|db10|AKE).*"));
        Command known = CommandTable.all().find(command.get(0).getBytes(StandardCharsets.US_ASCII));
        if (known != null && (known.access().role() != null || line.matches("WAIT.* 0"))) {
          assertThat(inOther).as(line).startsWith("-NOPERM");
        }
        assertThat(REDIS.backend.requests)
            .as(line)
            .allMatch(request -> request.key().bucket().equals("redis-1"));
        REDIS.backend.requests.clear();
      }

      assertThat(owner.ask("MGET", "10", "secret")).isEqualTo("[\"secret\", \"secret\"]");
      assertThat(owner.ask("DBSIZE")).isEqualTo("2");
      assertThat(owner.ask("EVALSHA", script, "0")).isEqualTo("7");
      assertThat(owner.ask("CONFIG", "GET", "notify-keyspace-events")).contains("AKE");
      assertThat(listener.ask("PING")).isEqualTo("[\"pong\", \"\"]");
    }
  }

  @Test
  void everyCommandEndsIfItsTokenIsRevokedOrLosesTheGrantMidway() {
    for (RunningRedis port : List.of(REDIS, CLUSTER)) {
      for (Map<String, String> after :
          List.of(Map.of(ADMIN, "admin"), Map.of(TEAM, "admin:bucket=redis-12"))) {
        assertThat(everyCommand("1").stream().filter(line -> endsMidway(port, line, after)))
            .hasSizeGreaterThan(150)
            .contains("BLPOP 1 1", "SUBSCRIBE 1", "FLUSHDB", "SCRIPT KILL");
      }
    }
  }

  /**
   * Changes the tokens while the store holds a command up, or after its reply if it needs no store.
   *
   * @return whether the command left something open, which then must have ended
   */
  private static boolean endsMidway(RunningRedis port, String line, Map<String, String> after) {
    tokens = table(Map.of(TEAM, TEAM_GRANTS));
    CompletableFuture<Outcome> held = new CompletableFuture<>();
    AtomicBoolean isHeld = new AtomicBoolean();
    port.backend.script =
        request -> {
          isHeld.set(true);
          return held;
        };
    try (RespClient client = port.connect()) {
      client.pipeline(List.of("AUTH " + TEAM, port == REDIS ? "SELECT 1" : "PING")).read(2);
      client.send(line.split(" "));
      await(line)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(1))
          .until(() -> isHeld.get() || client.hasInput());
      boolean isOpen = isHeld.get() || client.read().matches("\\[\".?subscribe\".*");
      changeTokens(after);
      if (isOpen) {
        assertThat(client.read()).as(line).matches(ENDED);
      } else if (!line.equals("QUIT")) {
        assertThat(client.ask("GET", "1")).as(line).matches(ENDED);
      }
      return isOpen;
    } finally {
      held.complete(new Outcome.NotReady("the test has ended"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "BLPOP jobs 0, RPUSH jobs plough, LPOP jobs",
    "BLMOVE jobs taken LEFT LEFT 0, RPUSH jobs plough, LPOP jobs",
    "BZPOPMIN jobs 0, ZADD jobs 1 plough, ZPOPMIN jobs",
    "XREADGROUP GROUP g c BLOCK 0 STREAMS s >, XADD s * job plough, XREADGROUP GROUP g d STREAMS s >"
  })
  void blockedClientLeavesTheJobToOthersOnceItMayOnlyRead(String wait, String push, String take) {
    try (RespClient worker = connect(TEAM, 1);
        RespClient other = connect(ADMIN, 1)) {
      other.ask("XGROUP", "CREATE", "s", "g", "$", "MKSTREAM");
      worker.send(wait.split(" "));
      awaitBlockedClients(1);
      changeTokens(Map.of(ADMIN, "admin", TEAM, "reader:bucket=redis-1"));
      assertThat(worker.read()).isEqualTo("end");
      await().until(() -> REDIS.traffic.waiting() == 0);
      other.ask(push.split(" "));
      assertThat(other.ask(take.split(" "))).contains("plough");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"WATCH a", "MULTI,SET a 1"})
  void openTransactionEndsWithItsGrant(String commands) {
    try (RespClient client = connect(TEAM, 1)) {
      List<String> all = List.of(commands.split(","));
      client.pipeline(all).read(all.size());
      changeTokens(Map.of(TEAM, "admin:bucket=redis-10"));
      assertThat(client.read()).isEqualTo("end");
    }
  }

  @Test
  void restOfAPipelineIsNotSentAfterARevocation() {
    CompletableFuture<Outcome> first = new CompletableFuture<>();
    REDIS.backend.script = request -> first;
    try (RespClient client = connect(TEAM, 1)) {
      client.pipeline(List.of("SET a 1", "SET b 1", "SET c 1"));
      await().until(() -> !REDIS.backend.requests.isEmpty());
      tokens = table(Map.of(ADMIN, "admin"));
      first.complete(new Outcome.CommandsDone("+OK\r\n".getBytes(StandardCharsets.US_ASCII)));
      assertThat(client.read(3).subList(1, 3)).allMatch(reply -> reply.matches("end|-NOAUTH .*"));
      assertThat(REDIS.backend.requests).hasSize(1);
    }
  }

  @Test
  void commandInTheAdmissionQueueDoesNotRunAfterARevocation() {
    List<AdmissionQueue.Slot> others = new ArrayList<>();
    try (RespClient client = connect(TEAM, 1);
        RespClient listener = connect(ADMIN, 1)) {
      listener.ask("SUBSCRIBE", "news");
      int slots = 1024;
      for (int i = 0; i < slots; i++) {
        others.add(REDIS.admission.enter(new Tenant("t" + i), 0, TestLimits.REQUEST, () -> false));
      }
      await().until(() -> REDIS.admission.usedSlots() == slots);
      client.send("PUBLISH", "news", "late");
      await().until(() -> REDIS.admission.queued() == 1);
      changeTokens(Map.of(ADMIN, "admin"));
      assertThat(client.read()).isEqualTo("end");
      others.forEach(AdmissionQueue.Slot::leave);
      await().until(() -> REDIS.admission.queued() + REDIS.admission.usedSlots() == 0);
      assertThat(listener.ask("PING")).isEqualTo("[\"pong\", \"\"]");
    } finally {
      others.forEach(AdmissionQueue.Slot::leave);
    }
  }

  @Test
  void clientIsNotDisturbedWhileItsTokenKeepsTheGrantThatItUses() {
    changeTokens(Map.of(ADMIN, "admin", TEAM, "writer:redis-1 writer:redis-2", READER, "reader"));
    try (RespClient worker = connect(TEAM, 2);
        RespClient revoked = connect(READER, 1);
        RespClient producer = connect(ADMIN, 1)) {
      worker.ask("SET", "finished", "earlier");
      worker.ask("SELECT", "1");
      worker.send("BLPOP", "jobs", "0");
      awaitBlockedClients(1);
      revoked.ask("SUBSCRIBE", "news");
      changeTokens(Map.of(ADMIN, "admin", TEAM, "admin:redis-1 writer:redis-3"));
      assertThat(revoked.read()).isEqualTo("end"); // The port has checked its connections.
      producer.ask("RPUSH", "jobs", "plough");
      assertThat(worker.read()).contains("plough");
    }
  }

  @Test
  void subscriptionDependsOnTheTokenThatItsClientSentLast() {
    changeTokens(Map.of(TEAM, TEAM_GRANTS, TEAM_ROTATED, TEAM_GRANTS, WRITER, "writer:redis-2"));
    try (RespClient rotated = connect(TEAM, 1);
        RespClient old = connect(TEAM, 1);
        RespClient stranger = connect(TEAM, 1)) {
      List.of(rotated, old, stranger).forEach(client -> client.ask("SUBSCRIBE", "news"));
      assertThat(rotated.ask("AUTH", TEAM_ROTATED)).isEqualTo("+OK");
      assertThat(stranger.send("AUTH", WRITER).read(2)).endsWith("end");
      changeTokens(Map.of(TEAM_ROTATED, TEAM_GRANTS));
      assertThat(old.read()).isEqualTo("end");
      assertThat(rotated.ask("PING")).isEqualTo("[\"pong\", \"\"]");
    }
  }

  @Test
  void onlyAClusterAdministratorFlushesScripts() {
    for (String token : List.of(READER, WRITER, TEAM, ADMIN)) {
      try (RespClient client = connect(token, 1)) {
        assertThat(client.ask("SCRIPT", "FLUSH"))
            .startsWith(token.equals(ADMIN) ? "+OK" : "-NOPERM");
      }
    }
  }

  @Test
  void leaderLearnsTheTenantOfScriptsAndOfRequestsToKillThem() {
    for (String token : List.of(TEAM, ADMIN)) {
      try (RespClient client = connect(token, 1)) {
        REDIS.backend.requests.clear();
        client
            .pipeline(List.of("EVAL return 0", "MULTI", "EVAL return 0", "EXEC", "SCRIPT KILL"))
            .read(5);
        assertThat(REDIS.backend.requests)
            .hasSize(3)
            .extracting(
                run -> CommandRequest.decode(((Request.RunCommands) run).commands()).tenant())
            .containsOnly(token.equals(ADMIN) ? "" : "team");
      }
    }
  }

  @Test
  void scanCursorOfAnotherDatabaseRevealsNothingAboutItsKeys() {
    try (RespClient owner = connect(ADMIN, 10);
        RespClient team = connect(TEAM, 1)) {
      owner.ask("EVAL", "for i = 1, 1500 do redis.call('SET', 'm' .. i, 1) end", "0");
      team.ask("MSET", "a", "1", "z", "1");
      String cursor = owner.ask("SCAN", "0").split("\"")[1];
      assertThat(cursor).isNotEqualTo("0");
      assertThat(team.ask("SCAN", cursor)).isEqualTo(team.ask("SCAN", "0"));
    }
  }

  @Test
  void transactionUsesTheDefaultTtlOfItsOwnDatabase() {
    REDIS.backend.properties.put("redis-10", BucketProperties.of(Map.of("ttl", "1h")));
    try (RespClient client = connect(TEAM, 1)) {
      client.pipeline(List.of("MULTI", "SET a 1", "TTL a", "SELECT 10")).read(4);
      assertThat(client.ask("EXEC")).isEqualTo("[+OK, -1, +OK]");
    }
  }
}
