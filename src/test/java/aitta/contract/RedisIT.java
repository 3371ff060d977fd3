package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.ChildProcesses;
import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.server.frontend.redis.RespClient;
import aitta.server.frontend.redis.Transcript;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the Redis protocol against real nodes. */
@AcceptanceTest
class RedisIT {
  private static final int WORKERS = 4;

  private final String fresh = Paths.fresh("redis");

  @Test
  @ExtendWith(SharedCluster.class)
  void repliesMatchRedisTranscripts(TestCluster cluster) {
    for (int i = 0; i < Transcript.ALL.size(); i++) {
      try (RespClient client = cluster.node(i % 3).redis()) {
        Transcript.check(Transcript.ALL.get(i), client, fresh + "-" + i);
      }
    }
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void scriptsRunFromAnyNode(TestCluster cluster) {
    String add =
        "redis.call('SET', KEYS[1], (redis.call('GET', KEYS[1]) or 0) + 1)"
            + " return cjson.encode({redis.call('GET', KEYS[1])})";
    for (int i = 0; i < 3; i++) {
      try (RespClient client = cluster.node(i).redis()) {
        assertThat(client.ask("EVAL", add, "1", fresh)).isEqualTo("\"[\"" + (i + 1) + "\"]\"");
      }
    }
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void runningScriptCanBeKilledThroughAnotherNode(TestCluster cluster) {
    String path = Paths.key("redis-0", fresh);
    try (RespClient client = cluster.node(0).redis();
        RespClient other = cluster.node(1).redis()) {

      client.send("EVAL", "while true do end", "0");
      await()
          .until(
              () -> cluster.client(2).put(path + "?timeout=500ms", "x"),
              reply -> reply.text().contains("/problems/busy"))
          .expectProblem(503, "busy");
      await().until(() -> other.ask("SCRIPT", "KILL").equals("+OK"));
      assertThat(client.read()).startsWith("-ERR Script killed by user");
      assertThat(other.ask("SET", fresh, "x")).isEqualTo("+OK");
    }
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void redisAndHttpShareTheSameObjects(TestCluster cluster) {
    String path = Paths.key("redis-0", fresh);
    try (RespClient client = cluster.node(0).redis()) {
      assertThat(client.ask("SET", fresh, "twelve sacks")).isEqualTo("+OK");
      assertThat(cluster.client(1).get(path).expect(200).text()).isEqualTo("twelve sacks");
      cluster.client(2).put(path, "eleven sacks").expect(204);
      assertThat(client.ask("GET", fresh)).isEqualTo("\"eleven sacks\"");
      assertThat(client.ask("DEL", fresh)).isEqualTo("1");
      cluster.client(1).put(path + "/map/rye", "12").expect(204);
      assertThat(client.ask("HGETALL", fresh)).isEqualTo("[\"rye\", \"12\"]");
    }
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void httpShowsListsAndStreams(TestCluster cluster) {
    TestClient http = cluster.client(1);
    String path = Paths.key("redis-0", fresh);
    String stream = Paths.key("redis-0", fresh + "-stream");
    try (RespClient client = cluster.node(0).redis()) {
      assertThat(client.ask("RPUSH", fresh, "rye", "oats", "barley")).isEqualTo("3");
      assertThat(client.ask("XADD", fresh + "-stream", "7-1", "sacks", "12")).isEqualTo("\"7-1\"");
    }
    JsonNode first = http.get(path + "/list?limit=2&r=quorum&strict=true").expect(200).json();
    assertThat(fieldNames(first)).containsExactly("0", "1");
    String next = first.path("next").asText();
    assertThat(fieldNames(http.get(path + "/list?cursor=" + next).expect(200).json()))
        .containsExactly("2");
    assertThat(fieldNames(http.get(path + "/list?after=0&timeout=60s").expect(200).json()))
        .containsExactly("1", "2");
    JsonNode entries = http.get(stream + "/stream?limit=1&r=quorum&strict=true").json();
    assertThat(fieldNames(entries)).containsExactly("");
    String rest = entries.path("next").asText();
    assertThat(fieldNames(http.get(stream + "/stream?cursor=" + rest).expect(200).json()))
        .containsExactly("7-1");
    assertThat(fieldNames(http.get(stream + "/stream?after=7-1&timeout=60s").expect(200).json()))
        .isEmpty();
  }

  private static List<String> fieldNames(JsonNode page) {
    return page.path("fields").findValuesAsText("field");
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void listingsReflectAllAcknowledgedWrites(TestCluster cluster) {
    try (RespClient one = cluster.node(0).redis();
        RespClient other = cluster.node(1).redis()) {
      for (RespClient client : List.of(one, other)) {
        // This test flushes its database, so it uses one of its own.
        assertThat(client.ask("SELECT", "9")).isEqualTo("+OK");
      }
      for (int round = 0; round < 20; round++) {
        String key = fresh + "-" + round;
        one.ask("SET", key, "x");
        assertThat(other.ask("KEYS", fresh + "*")).isEqualTo("[\"" + key + "\"]");
        one.ask("DEL", key);
        assertThat(other.ask("KEYS", fresh + "*")).isEqualTo("[]");
        other.ask("SADD", key, "a");
        assertThat(one.ask("FLUSHDB")).isEqualTo("+OK");
        assertThat(other.ask("DBSIZE")).isEqualTo("0");
      }
      assertThat(one.ask("WAIT", "1", "0")).isEqualTo("1");
    }
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void clusterSlotsListsAllNodes(TestCluster cluster) throws Exception {
    Set<String> slotMaps = new HashSet<>();
    int shown = 0;
    for (TestNode node : cluster.nodes().subList(0, 3)) {
      try (RespClient client = new RespClient("127.0.0.1", node.redisClusterPort())) {
        client.ask("SET", fresh + "-" + node.id(), "x");
        slotMaps.add(client.ask("CLUSTER", "SLOTS"));
      }
    }
    for (TestNode node : cluster.nodes().subList(0, 3)) {
      assertThat(slotMaps.iterator().next()).contains("\"127.0.0.1\", " + node.redisClusterPort());
      try (RespClient client = new RespClient("127.0.0.1", node.redisClusterPort())) {
        shown += client.ask("KEYS", fresh + "-*").split(fresh, -1).length - 1;
      }
    }
    assertThat(shown).isEqualTo(3);
  }

  @Test
  @Tag("external")
  @ExtendWith(SharedCluster.class)
  void redisCliInClusterModeReadsWhatWasWrittenThroughAnyNode(TestCluster cluster)
      throws Exception {
    Installed.requireProgram("redis-cli", "redis-tools");
    String shell = "redis-cli -c -p " + cluster.node(0).redisClusterPort() + " GET " + fresh + "-";
    for (TestNode node : cluster.nodes()) {
      try (RespClient client = node.redisCluster()) {
        client.ask("SET", fresh + "-" + node.id(), "x");
      }
      assertThat(ChildProcesses.run(List.of((shell + node.id()).split(" ")))).isEqualTo("x\n");
    }
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void exactlyOneConcurrentSaddOrSremReportsAChange(TestCluster cluster) {
    for (int round = 0; round < 5; round++) {
      for (String command : List.of("SADD", "SREM")) {
        List<String> replies =
            Workers.inParallel(
                WORKERS,
                worker -> {
                  try (RespClient client = cluster.node(worker % 3).redis()) {
                    return client.ask(command, fresh + "-jobs", "job");
                  }
                });
        assertThat(replies).containsExactlyInAnyOrder("1", "0", "0", "0");
      }
    }
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void concurrentIncrementsReturnDistinctValues(TestCluster cluster) {
    Set<String> numbers = ConcurrentHashMap.newKeySet();
    int each = 50;
    Workers.inParallel(
        WORKERS,
        worker -> {
          try (RespClient client = cluster.node(worker % 3).redis()) {
            for (int i = 0; i < each; i++) {
              String number = client.ask("INCR", fresh + "-ids");
              assertThat(numbers.add(number)).as("%s is new", number).isTrue();
            }
          }
          return worker;
        });
    assertThat(numbers).contains("1", "" + WORKERS * each).hasSize(WORKERS * each);
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void concurrentAppendsToOneKeyAllSucceed(TestCluster cluster) {
    // The leader executes these writes serially, and all of them must finish within one request
    // timeout.
    int clients = 12;
    Workers.inParallel(
        clients,
        worker -> {
          try (RespClient client = cluster.node(worker % 3).redis()) {
            assertThat(client.ask("APPEND", fresh + "-text", "x")).matches("[0-9]+");
            return worker;
          }
        });
    try (RespClient client = cluster.node(0).redis()) {
      assertThat(client.ask("STRLEN", fresh + "-text")).isEqualTo("" + clients);
    }
  }

  /** Imitates rate limiters, which count with INCR and call EXPIRE when the result is 1. */
  @Test
  @ExtendWith(SharedCluster.class)
  void expireSucceedsDuringConcurrentIncrements(TestCluster cluster) {
    String counter = fresh + "-limit";
    AtomicBoolean over = new AtomicBoolean();
    Workers.inParallel(
        8,
        worker -> {
          try (RespClient client = cluster.node(worker % 3).redis()) {
            for (int i = 0; worker == 0 ? i < 5 : !over.get(); i++) {
              client.ask("INCR", counter);
              if (worker == 0) {
                assertThat(client.ask("EXPIRE", counter, "1000")).isEqualTo("1");
              }
            }
            return worker;
          } finally {
            over.compareAndSet(false, worker == 0);
          }
        });
    try (RespClient client = cluster.node(1).redis()) {
      assertThat(Integer.parseInt(client.ask("TTL", counter))).isBetween(1, 1000);
    }
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void exactlyOneClientAcquiresALock(TestCluster cluster) {
    for (int round = 0; round < 5; round++) {
      String lock = fresh + "-lock-" + round;
      List<String> replies =
          Workers.inParallel(
              WORKERS,
              worker -> {
                try (RespClient client = cluster.node(worker % 3).redis()) {
                  return client.ask("SET", lock, "" + worker, "NX", "PX", "600000");
                }
              });
      assertThat(Collections.frequency(replies, "+OK")).as("%s", replies).isEqualTo(1);
      String winner = "" + replies.indexOf("+OK");
      try (RespClient client = cluster.node(0).redis()) {
        assertThat(client.ask("DELIFEQ", lock, winner + "0")).isEqualTo("0");
        assertThat(client.ask("DELIFEQ", lock, winner)).isEqualTo("1");
      }
    }
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void subscribersOnAllNodesReceiveEachPublishersMessagesInOrder(TestCluster cluster) {
    int each = 200;
    List<RespClient> listeners = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      listeners.add(cluster.node(i).redis());
      listeners.get(i).ask("SUBSCRIBE", fresh);
    }
    Workers.inParallel(
        3,
        worker -> {
          try (RespClient client = cluster.node(worker).redis()) {
            for (int i = 0; i < each; i++) {
              assertThat(client.ask("PUBLISH", fresh, worker + "-" + i)).isEqualTo("3");
            }
          }
          return worker;
        });
    for (RespClient listener : listeners) {
      int[] next = new int[3];
      for (int i = 0; i < 3 * each; i++) {
        String[] message = listener.read().replaceAll(".*, \"|\"]", "").split("-");
        assertThat(Integer.parseInt(message[1])).isEqualTo(next[Integer.parseInt(message[0])]++);
      }
      listener.close();
    }
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void expiredKeyEmitsOneNotificationWithoutBeingRead(TestCluster cluster) {
    try (RespClient client = cluster.node(0).redis();
        RespClient other = cluster.node(1).redis();
        RespClient listener = cluster.node(2).redis()) {
      client.ask("CONFIG", "SET", "notify-keyspace-events", "AKE");
      // The setting takes a moment to reach every node.
      for (RespClient node : List.of(client, other, listener)) {
        await()
            .until(() -> node.ask("CONFIG", "GET", "notify-keyspace-events").contains("\"AKE\""));
      }
      listener.ask("SUBSCRIBE", "__keyspace@0__:" + fresh);
      other.ask("SET", fresh, "x", "PX", "100");
      List<String> events = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        events.add(listener.read().replaceAll(".*, \"|\"]", ""));
      }
      assertThat(events).containsExactly("set", "expire", "expired");
      client.ask("DEL", fresh);
      client.ask("PUBLISH", "__keyspace@0__:" + fresh, "end");
      assertThat(listener.read()).contains("\"end\"");
    }
  }
}
