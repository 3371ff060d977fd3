package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.strong.ObjectStore;
import aitta.server.support.memory.Account;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that well-behaved clients are still served, whatever other clients send or fail to read.
 * After each test, {@code disconnect} checks that a normal client can read and write.
 */
@Tag("extended")
class HostileClientsTest {
  private static final String LARGE = "x".repeat(1 << 20);
  private static final String OVER_BUDGET =
      "-ERR the request needs more than 128 MiB; nothing was done";
  private static final String NO_MEMORY =
      "-ERR not enough memory for this command: all clients together may hold 16MiB"
          + " (aitta.http.max-bytes-in-flight)";

  /** Keeps the default limits on slow clients, which several tests wait for. */
  @RegisterExtension
  static final RunningRedis REDIS =
      RunningRedis.with("aitta { http.max-bytes-in-flight = 16MiB, request.time-factor = 1 }");

  private final List<RespClient> hostile = new ArrayList<>();
  private RespClient good;

  private RespClient hostile() {
    hostile.add(REDIS.connect());
    return hostile.get(hostile.size() - 1);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  @BeforeEach
  void connect() {
    good = REDIS.connect();
    assertThat(good.ask("SET", "large", LARGE)).isEqualTo("+OK");
  }

  @AfterEach
  void disconnect() {
    assertThat(good.ask("SET", "other", LARGE)).isEqualTo("+OK");
    assertThat(good.ask("GET", "large")).hasSize(LARGE.length() + 2);
    good.close();
    hostile.forEach(RespClient::close);
    Awaitility.await()
        .until(() -> REDIS.traffic.accounts().all().stream().allMatch(one -> one.used() == 0));
  }

  @Test
  void clientsThatNeverReadRepliesDoNotStarveOthers() {
    for (int i = 0; i < 10; i++) {
      RespClient client = hostile();
      for (int j = 0; j < 20; j++) {
        client.send("GET", "large");
      }
      assertThat(good.ask("GET", "large")).hasSize(LARGE.length() + 2);
    }
  }

  @Test
  void incompleteCommandsDoNotExhaustMemory() {
    byte[] part = ascii("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$9000000\r\n" + "x".repeat(8_000_000));
    for (int i = 0; i < 4; i++) { // Together, these commands exceed the account for requests.
      hostile().send(part);
      assertThat(good.ask("GET", "large")).hasSize(LARGE.length() + 2);
    }
    for (int i = 0; i < 500; i++) {
      hostile().send(ascii("*1000000\r\n$1000000\r\nx"));
    }
  }

  /** Makes requests for the key "late" wait until the test completes the returned future. */
  private static CompletableFuture<Outcome> delayRequestsForLateKey() {
    CompletableFuture<Outcome> late = new CompletableFuture<>();
    REDIS.backend.script =
        request ->
            request.key().equals(Key.of("redis-0", "late"))
                ? late
                : CompletableFuture.completedFuture(REDIS.store.done(request));
    return late;
  }

  @Test
  void largePipelinedCommandsTakeTurnsOnceQueuedCommandsReachTheMemoryLimit() {
    CompletableFuture<Outcome> late = delayRequestsForLateKey();
    List<CompletableFuture<List<String>>> replies = new ArrayList<>();
    for (int i = 0; i < 30; i++) { // These commands do not all fit within the memory limit.
      RespClient client = hostile();
      replies.add(
          inBackground(
              () -> client.send("GET", "late").send("SET", "a", LARGE).send("PING").read(3)));
    }
    Account requests = REDIS.traffic.accounts().requests();
    Awaitility.await().until(() -> requests.waiting() > 0);
    assertThat(requests.used()).isLessThan(requests.capacity() + requests.largestTransfer());
    assertThat(good.ask("SET", "small", "served")).isEqualTo("+OK");

    late.complete(REDIS.store.run("GET", "late"));

    assertThat(replies.stream().map(CompletableFuture::join))
        .containsOnly(List.of("nil", "+OK", "+PONG"));
  }

  private static <T> CompletableFuture<T> inBackground(Supplier<T> client) {
    return CompletableFuture.supplyAsync(client, task -> new Thread(task).start());
  }

  @Test
  void heapOverheadOfManyShortArgumentsCountsTowardsTheMemoryLimit() {
    String[] command = new String[40_000]; // 280 kB on the wire, about 6 MB on the heap
    Arrays.fill(command, "a");
    command[0] = "MGET";
    CompletableFuture<Outcome> late = new CompletableFuture<>();
    REDIS.backend.script = request -> late;
    int before = REDIS.backend.requests.size();
    List<CompletableFuture<String>> replies = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      RespClient client = hostile();
      replies.add(inBackground(() -> client.ask(command)));
    }
    Account requests = REDIS.traffic.accounts().requests();
    Awaitility.await()
        .until(() -> REDIS.backend.requests.size() - before + requests.waiting() == 8);
    assertThat(requests.waiting()).isPositive();

    REDIS.reset();
    late.complete(REDIS.store.run(command));

    assertThat(replies.stream().map(CompletableFuture::join))
        .allMatch(reply -> reply.startsWith("[nil, nil"));
    good.ask("SET", "large", LARGE);
  }

  @Test
  void largeRepliesThatFitOneAtATimeAreAllSent() {
    List<CompletableFuture<String>> replies = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      RespClient client = hostile();
      replies.add(
          inBackground(() -> {
            client.ask("MULTI");
            client.ask("INCR", "transactions");
            for (int j = 0; j < 10; j++) {
              client.ask("GET", "large");
            }
            return client.ask("EXEC").substring(0, 3);
          }));
    }

    // Each transaction took effect once, although it was rolled back while its reply had no room.
    assertThat(replies.stream().map(CompletableFuture::join))
        .containsExactlyInAnyOrder("[1,", "[2,", "[3,", "[4,", "[5,", "[6,");
  }

  @Test
  void clientThatDoesNotReadItsLargeReplyIsDisconnectedForTheNextOne() {
    String[] command = new String[15];
    Arrays.fill(command, "large");
    command[0] = "MGET";
    long ended = REDIS.traffic.ended();
    hostile().send(command);
    Awaitility.await().until(() -> REDIS.traffic.heldBytes() > 14 << 20);

    assertThat(good.ask(command)).startsWith("[");

    assertThat(REDIS.traffic.ended()).isGreaterThan(ended);
  }

  @Test
  void oversizedConnectionNamesAreRejected() {
    for (int i = 0; i < 3; i++) {
      assertThat(hostile().ask("CLIENT", "SETNAME", LARGE)).contains("have up to 256 characters");
      assertThat(hostile().ask("HELLO", "3", "SETNAME", LARGE)).contains("up to 256 characters");
      assertThat(hostile().ask("CLIENT", "SETINFO", "LIB-NAME", LARGE)).contains("up to 256");
    }
    assertThat(REDIS.traffic.heldBytes()).isLessThan(1 << 20);
  }

  @Test
  void commandWhoseReplyWouldExceedTheMemoryLimitIsRejected() {
    String[] command = new String[1000];
    Arrays.fill(command, "large");
    command[0] = "MGET";
    assertThat(hostile().ask(command)).isEqualTo(OVER_BUDGET);
    good.ask("HSET", "hash", "a", LARGE);
    assertThat(hostile().ask("HRANDFIELD", "hash", "-10000", "WITHVALUES")).isEqualTo(OVER_BUDGET);
    good.ask("SADD", "set", "x".repeat(Key.MAX_NAME_BYTES));
    assertThat(hostile().ask("SRANDMEMBER", "set", "-20000")).startsWith(NO_MEMORY);
  }

  @Test
  void scanCommandStillWorksWhenTheKeysCommandWouldExceedTheMemoryLimit() {
    for (int i = 0; i <= 20_000; i++) {
      Key key = Key.of("redis-0", "x".repeat(1000) + i);
      REDIS.store.decide(objects -> set(objects, key));
    }
    assertThat(hostile().ask("KEYS", "*")).startsWith(NO_MEMORY);
    assertThat(hostile().ask("SCAN", "0", "COUNT", "1000")).startsWith("[");
  }

  private static boolean set(ObjectStore objects, Key key) {
    objects.setValue(key, new byte[1], ObjectStore.NEVER);
    return true;
  }

  @Test
  void clientThatNeverReadsItsPipelinedRepliesDoesNotStarveOtherClients() {
    CompletableFuture<Outcome> late = delayRequestsForLateKey();
    hostile().pipeline(Collections.nCopies(12, "GET late"));
    Awaitility.await().until(() -> REDIS.backend.requests.size() > 1);
    late.complete(REDIS.store.run("GET", "large"));
    String[] five = {"MGET", "large", "large", "large", "large", "large"};
    Awaitility.await().until(() -> good.ask(five).startsWith("["));
  }

  @Test
  void sortedSetRangeQueryWithAOneMegabyteBoundCausesNoInternalError() {
    String digits = "1".repeat(1 << 20);
    assertThat(hostile().ask("ZCOUNT", "a", digits, "5"))
        .isEqualTo("-ERR min or max is not a float");
    assertThat(hostile().ask("ZRANGEBYLEX", "a", "[" + digits.substring(1), "+")).isEqualTo("[]");
  }

  @Test
  void randomlyCorruptedInputNeverCausesAnInternalError() {
    long seed = new Random().nextLong();
    Random random = new Random(seed);
    byte[] commands =
        ascii(
            "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n*2\r\n$4\r\nINCR\r\n$1\r\na\r\nPING x\r\n"
                + "*6\r\n$4\r\nZADD\r\n$1\r\nz\r\n$1\r\n1\r\n$1\r\na\r\n$1\r\n2\r\n$1\r\nb\r\n"
                + "*4\r\n$6\r\nZRANGE\r\n$1\r\nz\r\n$1\r\n0\r\n$2\r\n-1\r\n");
    for (int run = 0; run < 300; run++) {
      byte[] sent = Arrays.copyOf(commands, 1 + random.nextInt(commands.length));
      for (int i = random.nextInt(5); i > 0; i--) {
        sent[random.nextInt(sent.length)] = (byte) random.nextInt(256);
      }
      try (RespClient client = REDIS.connect()) {
        client.send(sent).finish();
        for (String reply = client.read(); !reply.equals("end"); reply = client.read()) {
          assertThat(reply).as("seed %s, run %s", seed, run).doesNotContain("internal error");
        }
      }
    }
  }

  @Test
  void repliesOfATransactionCountTogetherTowardsTheMemoryLimit() {
    good.ask("MULTI");
    good.ask("SET", "done", "1");
    for (int i = 0; i < 100; i++) {
      good.ask("GET", "large");
    }
    assertThat(good.ask("EXEC")).startsWith(NO_MEMORY).endsWith("; nothing was done");
    assertThat(good.ask("EXISTS", "done")).isEqualTo("0");
  }

  @Test
  void sortCommandIsRejectedIfItsGetPatternsWouldExceedTheMemoryLimit() {
    List<String> push = new ArrayList<>(List.of("RPUSH", "numbers"));
    List<String> sort = new ArrayList<>(List.of("SORT_RO", "numbers"));
    for (int i = 0; i < 1_000; i++) {
      push.add("1".repeat(20));
      sort.addAll(List.of("GET", "#"));
    }
    good.ask(push.toArray(String[]::new));
    assertThat(good.ask(sort.toArray(String[]::new))).startsWith(NO_MEMORY);
  }

  @Test
  void watchedKeysCountTowardsTheMemoryLimitUntilUnwatched() {
    String reply = "+OK";
    for (int round = 0; round < 30 && reply.equals("+OK"); round++) {
      String[] watch = new String[1_000];
      String prefix = round + "x".repeat(1_000);
      Arrays.setAll(watch, i -> i == 0 ? "WATCH" : prefix + i);
      reply = good.ask(watch);
    }
    assertThat(reply).startsWith(NO_MEMORY);
    assertThat(good.ask("UNWATCH")).isEqualTo("+OK");
  }

  @Test
  void hkeysSucceedsEvenIfTheValuesOfTheHashExceedTheMemoryLimit() {
    for (int i = 0; i < 20; i++) {
      good.ask("HSET", "sacks", "f" + (10 + i), LARGE);
    }
    assertThat(good.ask("HKEYS", "sacks")).startsWith("[\"f10\"").endsWith("\"f29\"]");
    assertThat(good.ask("HSCAN", "sacks", "0", "NOVALUES")).endsWith("\"f13\"]]");
  }
}
