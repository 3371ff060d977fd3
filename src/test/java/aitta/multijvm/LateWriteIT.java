package aitta.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.client.AittaClient;
import aitta.client.BucketChange;
import aitta.client.Quorum;
import aitta.client.ReadOptions;
import aitta.client.ScriptedNode;
import aitta.client.ScriptedNode.RecordedRequest;
import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.NodeContents;
import aitta.cluster.Paths;
import aitta.cluster.RawHttpConnection;
import aitta.cluster.Reply;
import aitta.cluster.RingChecks;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.core.model.Key;
import aitta.server.frontend.redis.RespClient;
import aitta.testing.TestClients;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.io.function.Uncheck;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that after a pause of a node, only its deadline decides whether a write still runs. */
@AcceptanceTest
@Tag("extended")
class LateWriteIT {
  private static final int KEYS = 8;
  private static final int CLOSING_CLIENTS = 30;
  private static final int TIMEOUT_SECONDS = 2;
  private static final String DROPPED = "aitta_writes_dropped_total";

  private final String name = Paths.fresh("late");
  private final List<RawHttpConnection> http = new ArrayList<>();
  private final List<RespClient> redis = new ArrayList<>();

  @AfterEach
  void closeConnections() throws IOException {
    redis.forEach(RespClient::close);
    for (RawHttpConnection connection : http) {
      connection.close();
    }
  }

  @Test
  @FaultyCluster(nodes = 3)
  void redisWritesOfClientsThatCloseRunAfterAShortPause(Faults faults) {
    TestNode node = faults.node(0);
    long dropped = NodeContents.metric(node, DROPPED);
    awaitReply(node, "+OK", "SET", name, "0");

    node.pause();
    incrementAndClose(node);
    Faults.sleep(Duration.ofMillis(400));
    node.resume();
    incrementAndClose(node);

    awaitReply(node, "\"" + 2 * CLOSING_CLIENTS + "\"", "GET", name);
    assertThat(NodeContents.metric(node, DROPPED)).isEqualTo(dropped);
  }

  private void incrementAndClose(TestNode node) {
    for (int i = 0; i < CLOSING_CLIENTS; i++) {
      try (RespClient client = node.redis()) {
        client.send("INCR", name);
      }
    }
  }

  @Test
  @FaultyCluster(nodes = 3)
  void expiredHttpWriteOnAnOpenConnectionReplacesNoNewerValue(Faults faults) throws IOException {
    TestNode paused = faults.node(0);
    TestNode other = faults.node(1);
    List<String> paths = new ArrayList<>();
    for (String properties :
        List.of(
            "{\"conflicts\":\"siblings\"}",
            "{\"conflicts\":\"latest\"}",
            "{\"consistency\":\"strong\"}")) {
      String bucket = Paths.fresh("late");
      other
          .client()
          .put("/v1/buckets/" + bucket, properties, "Content-Type", "application/json")
          .expect(200);
      for (int i = 0; i < KEYS; i++) {
        paths.add(Paths.key(bucket, "k" + i));
      }
    }
    for (String path : paths) {
      put(paused, path, "first");
      RawHttpConnection connection = paused.connect();
      http.add(connection);
      connection.exchange("GET", "/health/live", null).expect(200);
    }
    long dropped = NodeContents.metric(paused, DROPPED);

    paused.pause();
    for (int i = 0; i < paths.size(); i++) {
      // Without a causal context, this write would replace all existing versions.
      String target = paths.get(i) + "?timeout=" + TIMEOUT_SECONDS + "s";
      http.get(i).send(RawHttpConnection.request("PUT", target, "late".getBytes(UTF_8)));
    }
    awaitDeadlines(other, paused);
    paths.forEach(path -> put(other, path, "newer"));
    paused.resume();

    for (RawHttpConnection connection : http) {
      connection.read().expectProblem(429, "overloaded");
    }
    assertThat(NodeContents.metric(paused, DROPPED)).isEqualTo(dropped + paths.size());
    faults.cluster().awaitHealthy();
    for (String path : paths) {
      Reply read = RingChecks.getWhenAvailable(other, path + "?r=all");
      assertThat(read.expect(200).text()).as(path).isEqualTo("newer");
    }
  }

  @Test
  @FaultyCluster(
      nodes = 3,
      discardAfterTest = true,
      config = "aitta.request.timeout = " + TIMEOUT_SECONDS + "s")
  void expiredRedisPipelineOnAnOpenConnectionReplacesNoNewerValue(Faults faults) {
    TestNode paused = faults.node(0);
    TestNode other = faults.node(1);
    for (int i = 0; i < KEYS; i++) {
      redis.add(paused.redis());
      assertThat(redis.get(i).ask("PING")).isEqualTo("+PONG");
    }

    paused.pause();
    for (int i = 0; i < KEYS; i++) {
      redis.get(i).send("SET", name + i, "late").send("DEL", name + i);
    }
    awaitDeadlines(other, paused);
    for (int i = 0; i < KEYS; i++) {
      awaitReply(other, "+OK", "SET", name + i, "newer");
    }
    paused.resume();

    for (int i = 0; i < KEYS; i++) {
      assertThat(redis.get(i).read()).startsWith("-TRYAGAIN");
      assertThat(redis.get(i).read()).startsWith("-TRYAGAIN");
      assertThat(redis.get(i).read()).isEqualTo("end");
      awaitReply(paused, "\"newer\"", "GET", name + i);
    }
  }

  /**
   * A proxy passes the first attempt at each write to a paused node, and drops the client's
   * connection. It passes all other requests to a running node.
   */
  @Test
  @FaultyCluster(nodes = 3)
  void abandonedAttemptOfTheJavaClientDoesNotReplaceItsNextWrite(Faults faults) throws IOException {
    TestNode paused = faults.node(0);
    TestNode other = faults.node(1);
    WriteOptions plain = WriteOptions.DEFAULT.timeout(Duration.ofSeconds(TIMEOUT_SECONDS));
    Map<Key, WriteOptions> writes = new HashMap<>();
    Map<String, RawHttpConnection> unused = new ConcurrentHashMap<>();
    try (AittaClient direct = TestClients.of(other.url());
        ScriptedNode proxy = new ScriptedNode(request -> forward(request, unused, other));
        AittaClient client =
            TestClients.builder()
                .node(proxy.url())
                .followRing(false)
                .networkAllowance(Duration.ofSeconds(10))
                .awaitAbandonedWrites(true)
                .build()) {
      direct.buckets().createStrong(name);
      direct.buckets().change(name + "-latest", BucketChange.nothing().with("conflicts", "latest"));
      for (int i = 0; i < KEYS; i++) {
        writes.put(Key.of(name, "k" + i), plain);
        Key latest = Key.of(name + "-latest", "k" + i);
        writes.put(latest, plain.after(direct.put(latest, Value.text("old")).context()));
      }
      for (Key key : writes.keySet()) {
        RawHttpConnection connection = paused.connect();
        http.add(connection);
        connection.exchange("GET", "/health/live", null).expect(200);
        unused.put(Paths.key(key.bucket(), key.encodedName()), connection);
      }

      paused.pause();
      List<CompletableFuture<?>> calls = new ArrayList<>();
      writes.forEach((key, options) ->
          calls.add(
              client
                  .async()
                  .put(key, Value.text("first"), options)
                  .thenCompose(done -> client.async().put(key, Value.text("second"), plain))
                  .toCompletableFuture()));
      Faults.sleep(Duration.ofMillis(700));
      paused.resume();

      calls.forEach(CompletableFuture::join);
      for (RawHttpConnection connection : http) {
        connection.read();
      }
      assertThat(writes.keySet())
          .filteredOn(key ->
              !direct
                  .get(key, ReadOptions.DEFAULT.r(Quorum.ALL))
                  .values()
                  .equals(List.of(Value.text("second"))))
          .isEmpty();
    }
  }

  private static ScriptedResponse forward(
      RecordedRequest request, Map<String, RawHttpConnection> unused, TestNode running) {
    String context = request.header("Aitta-Context");
    List<String> headers = new ArrayList<>(List.of("Content-Type", request.header("Content-Type")));
    if (context != null) {
      headers.addAll(List.of("Aitta-Context", context));
    }
    String[] pairs = headers.toArray(String[]::new);
    RawHttpConnection first = unused.remove(request.path());
    if (first != null) {
      Uncheck.run(() ->
          first.send(RawHttpConnection.request("PUT", request.target(), request.body(), pairs)));
      return ScriptedResponse.DISCONNECT;
    }
    Reply reply = running.client().put(request.target(), request.text(), pairs);
    return reply.status() == 204
        ? ScriptedResponse.of(204).with("Aitta-Context", reply.context())
        : ScriptedResponse.of(502);
  }

  private static void awaitDeadlines(TestNode observer, TestNode paused) {
    Faults.sleep(Duration.ofSeconds(TIMEOUT_SECONDS));
    // With a short timeout, a stop of the machine makes the observer refuse requests too.
    await()
        .untilAsserted(() ->
            assertThat(TestCluster.statuses(observer)).containsEntry(paused.id(), "unreachable"));
  }

  /** Writes a value, and retries while the key's range is electing a leader. */
  private static void put(TestNode node, String path, String value) {
    await()
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> node.client().put(path, value).expect(204));
  }

  /** Repeats a command during an election or after a pause, which also closes the connection. */
  private static void awaitReply(TestNode node, String reply, String... command) {
    await()
        .untilAsserted(() -> {
          try (RespClient client = node.redis()) {
            assertThat(client.ask(command)).isEqualTo(reply);
          }
        });
  }
}
