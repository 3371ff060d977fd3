package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.server.frontend.redis.RespClient;
import aitta.server.frontend.redis.RespValue;
import aitta.testing.TestLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends crowds of large requests to three nodes with the smallest supported heap. After each test,
 * all nodes must be alive, serve a second client, and have returned all memory to their accounts.
 */
@AcceptanceTest
@Tag("extended")
class CrowdIT {
  private static final byte[] MEBIBYTE = new byte[1 << 20];
  private static final String ELEMENT = "x".repeat(100_000);

  private static TestCluster cluster;

  @BeforeAll
  static void start() {
    cluster =
        TestCluster.of("crowd", 3)
            .heap("180m")
            .config(
                TestLimits.FAULTLESS_CLUSTER_CONFIG,
                // After this time, a write that waits for a frozen owner makes room for others.
                "aitta.request.fallback-after = 250ms",
                "aitta.journal { segment-size = 24MiB, max-size = 96MiB }")
            .start();
    cluster.awaitHealthy();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void nodesHaveRecovered() {
    for (TestNode node : cluster.nodes()) {
      assertThat(node.logSinceStart()).doesNotContain("OutOfMemoryError");
      try (RespClient second = node.redis()) {
        assertThat(second.ask("SET", "second", "served")).isEqualTo("+OK");
      }
      await("empty accounts on " + node.id())
          .untilAsserted(() ->
              assertThat(node.client().get("/metrics").text().lines())
                  .filteredOn(line -> line.startsWith("aitta_memory_used_bytes"))
                  .isNotEmpty()
                  .allMatch(line -> line.endsWith(" 0.0")));
    }
  }

  private static RespClient redis(int client) {
    return cluster.node(client % 3).redis();
  }

  @Test
  void sixteenClientsCopyALargeListEach() {
    List<String> push = new ArrayList<>(List.of("RPUSH", "list"));
    push.addAll(Collections.nCopies(50, ELEMENT));
    for (int database = 0; database < 16; database++) {
      try (RespClient client = redis(database)) {
        client.ask("SELECT", Integer.toString(database));
        client.ask(push.toArray(String[]::new));
        assertThat(client.ask(push.toArray(String[]::new))).isEqualTo("100");
      }
    }

    List<String> replies =
        Workers.inParallel(
            16,
            database -> {
              try (RespClient client = redis(database)) {
                client.ask("SELECT", Integer.toString(database));
                return client.ask("COPY", "list", "copy");
              }
            });

    assertThat(replies).contains("1");
    assertThat(replies)
        .allMatch(reply -> reply.equals("1") || reply.matches("-TRYAGAIN .*nothing was done"));
  }

  /** The hash has 10 MB, because a reply of 20 MB is beyond the limit of the smallest heap. */
  @Test
  void fiftyClientsReadOneLargeHashOneAfterAnother() {
    int fields = 100;
    try (RespClient client = redis(0)) {
      for (int i = 0; i < fields; i++) {
        assertThat(client.ask("HSET", "hash", "field" + i, ELEMENT)).isEqualTo("1");
      }
    }

    List<String> replies =
        Workers.inParallel(
            50,
            reader -> {
              try (RespClient client = redis(reader)) {
                RespValue reply = client.send("HGETALL", "hash").readValue();
                return reply.isError() ? reply.toString() : reply.items().size() / 2 + " fields";
              }
            });

    assertThat(replies).containsOnly(fields + " fields");
  }

  @Test
  void largeRequestsOnBothPortsAreServedOrRefusedHonestly() {
    String strong = cluster.client(0).createStrongBucket("crowd");
    String value = "v".repeat(MEBIBYTE.length);

    List<String> replies =
        Workers.inParallel(
            90,
            number -> {
              String key = "key" + number;
              if (number % 9 < 3) {
                try (RespClient client = redis(number)) {
                  String written = client.ask("SET", key, value);
                  RespValue read = client.send("GET", key).readValue();
                  return read.isError() ? read.toString() : written;
                }
              }
              TestClient client = cluster.client(number % 3);
              String path = Paths.key(number % 9 < 6 ? strong : "crowd", key);
              Reply written = client.put(path, MEBIBYTE);
              Reply last = written.status() == 204 ? client.get(path) : written;
              return last.status() == 200 || last.status() == 429
                  ? Integer.toString(last.status())
                  : last.toString();
            });

    assertThat(replies).contains("+OK", "200");
    assertThat(replies).allMatch(reply -> reply.matches("\\+OK|200|429|-TRYAGAIN .*"));
  }

  @Test
  void writesThatWaitForAFrozenOwnerHoldUpNoOtherWrite() {
    TestClient client = cluster.client(0);
    cluster.node(2).pause();
    try (Workers.Running<Reply> toAll =
        Workers.start(
            3, i -> client.put(Paths.key("frozen", "all" + i) + "?w=all&timeout=60s", MEBIBYTE))) {
      try {
        await("a majority for the three writes")
            .until(() -> client.get(Paths.key("frozen", "all0")).status() == 200);
        // If one of these writes had to wait for the three, it would time out before them.
        for (int i = 0; i < 10; i++) {
          client
              .put(Paths.key("frozen", "other" + i) + "?timeout=30s", new byte[100_000])
              .expect(204);
        }
      } finally {
        cluster.node(2).resume();
      }
      assertThat(toAll.join()).extracting(Reply::status).isSubsetOf(204, 503);
    }
    cluster.awaitAllUp();
  }
}
