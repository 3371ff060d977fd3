package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.server.frontend.redis.RespClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends expensive Redis commands to nodes with the smallest heap. Each one must end in its result
 * or in a refusal that names the exceeded limit, while the other two nodes forward a second
 * client's commands to the same database.
 */
@Tag("extended")
class LongRequestsIT {
  /**
   * Four times the default limits. The timeout must stay below the limit on execution, to show that
   * commands keep waiting behind a long one.
   */
  private static final String LIMITS = "aitta.request { timeout = 8s, time-factor = 4 }";

  private static final String REFUSAL =
      "-ERR the (request|script) (needs more than \\d+ MiB|has run for more than 20000 ms);"
          + " nothing was done";

  /** The time limit is real time, so a busy machine may refuse a request that normally fits. */
  private static final String TOO_SLOW =
      "-ERR the (request|script) has run for more than 20000 ms; nothing was done";

  private static final AtomicInteger DATABASES = new AtomicInteger();

  private static TestCluster cluster;
  private final List<RespClient> clients = new ArrayList<>();

  @BeforeAll
  static void start() {
    cluster =
        TestCluster.of("long-requests", 3)
            .heap("180m")
            .config(SharedCluster.LENIENT_FAILURE_DETECTOR, LIMITS);
    cluster.start();
    cluster.awaitHealthy();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void connect() {
    String database = String.valueOf(DATABASES.getAndIncrement());
    for (TestNode node : cluster.nodes()) {
      // The first election of the database's leader may outlast the timeout.
      node.client().put(Paths.key("redis-" + database, "served") + "?timeout=60s", "0").expect(204);
      RespClient client = node.redis();
      clients.add(client);
      assertThat(client.ask("SELECT", database)).isEqualTo("+OK");
      assertThat(client.ask("SET", "served", "0")).isEqualTo("+OK");
    }
  }

  @AfterEach
  void assertNoNodeHasDied() {
    clients.forEach(RespClient::close);
    assertThat(cluster.nodes()).allMatch(TestNode::isRunning);
  }

  private static String[] words(String start, Stream<String> rest) {
    return Stream.concat(Stream.of(start.split(" ")), rest).toArray(String[]::new);
  }

  /** Sends a command, checks that other clients are served, and returns the command's reply. */
  private String askWhileOthersAreServed(String... words) {
    clients.get(0).send(words);
    for (int i = 1; i <= 20; i++) {
      assertThat(clients.get(1 + i % 2).ask("INCR", "served")).isEqualTo("" + i);
    }
    return clients.get(0).read();
  }

  @Test
  void scriptThatKeepsSubstringsIsRefused() {
    String script = "local s,t=string.rep('x',1e6),{} for i=1,2e4 do t[i]=s:sub(1,4e5) end";
    assertThat(askWhileOthersAreServed("EVAL_RO", script, "0")).matches(REFUSAL).contains("MiB");
  }

  @Test
  void scriptThatAppendsThousandsOfIdsHasEnoughMemory() {
    String script = "local s = '' for i = 1, 5000 do s = s .. ARGV[1] .. ',' end return #s";
    assertThat(askWhileOthersAreServed("EVAL", script, "0", "x".repeat(36)))
        .matches("185000|" + TOO_SLOW);
  }

  @Test
  void rangeOfAWholeLargeStreamIsRefusedButItsPagesAreServed() {
    List<String> add = new ArrayList<>(List.of("XADD", "s", "*"));
    IntStream.range(0, 30).forEach(i -> add.addAll(List.of("f" + i, "v")));
    for (int i = 0; i < 140; i++) {
      clients.get(0).sendAll(Collections.nCopies(500, add)).read(500);
    }
    assertThat(clients.get(0).ask("XLEN", "s")).isEqualTo("70000");
    assertThat(askWhileOthersAreServed("XRANGE", "s", "-", "+")).matches(REFUSAL);
    for (RespClient client : clients) {
      assertThat(client.ask("XRANGE", "s", "-", "+", "COUNT", "5000").substring(0, 2))
          .isEqualTo("[[");
    }
  }

  @Test
  void intersectionOfOneSetWithItselfIsRefused() {
    String[] add = words("SADD s", IntStream.range(0, 20_000).mapToObj(String::valueOf));
    assertThat(clients.get(0).ask(add)).isEqualTo("20000");
    assertThat(
            askWhileOthersAreServed(
                words("SINTERCARD 20000", Collections.nCopies(20_000, "s").stream())))
        .matches(REFUSAL);
  }

  /** Queues increments of that many keys, and returns the reply to {@code EXEC}. */
  private String increment(int keys) {
    RespClient client = clients.get(0);
    client.ask("MULTI");
    for (int i = 0; i < keys; i += 500) {
      client.pipeline(IntStream.range(i, i + 500).mapToObj(k -> "HINCRBY t" + k + " S 1").toList());
      assertThat(client.read(500))
          .allMatch(reply -> reply.equals("+QUEUED") || reply.startsWith("-ERR not enough memory"));
    }
    return askWhileOthersAreServed("EXEC");
  }

  @Test
  void largeTransactionIsEitherAppliedAndAnsweredOrRefused() {
    String reply = increment(28_000);
    boolean isApplied = reply.startsWith("[");
    assertThat(isApplied || reply.matches(REFUSAL) || reply.startsWith("-EXECABORT"))
        .as(reply)
        .isTrue();
    assertThat(clients.get(0).ask("DBSIZE")).isEqualTo(isApplied ? "28001" : "1");
  }

  @Test
  void transactionThatFitsTheMemoryIsWaitedFor() {
    String reply = increment(14_000);
    assertThat(reply).matches("\\[1, 1.*|" + TOO_SLOW);
    assertThat(clients.get(0).ask("DBSIZE")).isEqualTo(reply.matches(TOO_SLOW) ? "1" : "14001");
  }

  @Test
  void restoreOfALargeSetIsWaitedFor() {
    RespClient client = clients.get(0);
    for (int i = 0; i < 60_000; i += 5_000) {
      String[] add = words("SADD s", IntStream.range(i, i + 5_000).mapToObj(String::valueOf));
      assertThat(client.ask(add)).isEqualTo("5000");
    }
    String payload = client.send("DUMP", "s").readValue().text();
    String reply = askWhileOthersAreServed("RESTORE", "copy", "0", payload);
    assertThat(reply).matches("\\+OK|" + TOO_SLOW);
    assertThat(client.ask("SCARD", "copy")).isEqualTo(reply.equals("+OK") ? "60000" : "0");
  }
}
