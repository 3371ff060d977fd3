package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.InSeparateProcesses;
import aitta.cluster.Paths;
import aitta.cluster.RawHttpConnection;
import aitta.cluster.Reply;
import aitta.cluster.Seeds;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Checks that large values from concurrent clients starve neither heartbeats nor other requests.
 */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class LargeValueIT {
  private static final int MEBIBYTE = 1 << 20;
  private static final int CLIENTS = 6;

  @Test
  @Tag("extended")
  @InSeparateProcesses
  void membersStayReachableWhileMaximumSizeValuesAreWritten(TestCluster cluster) {
    writeAndReadBack(cluster, CLIENTS, MEBIBYTE, 5);
    cluster
        .client(0)
        .put(Paths.key("large", "over"), new byte[MEBIBYTE + 1])
        .expectProblem(413, "value-too-large");
  }

  @Test
  @Tag("extended")
  @InSeparateProcesses
  void thousandConcurrentReadsOfLargeSiblingsCrashNoNode(TestCluster cluster) throws IOException {
    String path = Paths.key("large", "siblings");
    for (int i = 0; i < 2; i++) { // Two values reach the 2 MiB limit for the siblings of one key.
      byte[] value = new byte[MEBIBYTE];
      retryWhileOverloaded(
              () -> cluster.client(0).put(path + "?timeout=60s", value, "Aitta-Context", "none"))
          .expect(204);
    }
    List<RawHttpConnection> readers = new ArrayList<>();
    Map<Integer, Integer> statuses = new TreeMap<>();
    try {
      byte[] read = RawHttpConnection.request("GET", path + "?timeout=20s", null);
      for (int i = 0; i < 1000; i++) {
        readers.add(cluster.node(1).connect());
        readers.get(i).send(read);
      }
      for (RawHttpConnection reader : readers) {
        statuses.merge(reader.read().status(), 1, Integer::sum);
      }
    } finally {
      for (RawHttpConnection reader : readers) {
        reader.close();
      }
    }
    assertThat(statuses).containsKey(300);
    assertThat(List.of(300, 429, 503)).containsAll(statuses.keySet());
    assertThat(cluster.nodes())
        .allSatisfy(node -> {
          assertThat(node.isRunning()).isTrue();
          assertThat(node.log()).content().doesNotContain("OutOfMemoryError");
        });
  }

  @Test
  @Tag("endurance")
  void membersStayReachableWhile16MebibyteValuesAreWritten() {
    TestCluster large =
        TestCluster.of("large-16", 3)
            .heap("768m")
            .config(
                SharedCluster.LENIENT_FAILURE_DETECTOR,
                "aitta.limits { max-value-size = 16MiB, max-siblings-size = 16MiB }",
                "aitta.journal { segment-size = 72MiB, max-size = 512MiB }");
    try (TestCluster cluster = large.start()) {
      writeAndReadBack(
          // One client is enough to fill a node's buffer for pending disk writes.
          cluster, 1, 16 * MEBIBYTE, 6);
      Reply over = cluster.client(0).put(Paths.key("large", "over"), new byte[17 * MEBIBYTE]);
      over.expectProblem(413, "value-too-large");
      assertThat(over.json().path("limit").asInt()).isEqualTo(16 * MEBIBYTE);
    }
  }

  private static void writeAndReadBack(TestCluster cluster, int clientCount, int size, int each) {
    cluster.awaitAllUp();
    Random seeds = Seeds.random("large values");
    long[] seed = seeds.longs(clientCount).toArray();
    try (Workers.Running<Integer> clients =
        Workers.start(clientCount, i -> write(cluster, i, new Random(seed[i]), size, each))) {
      await("the clients")
          .pollInterval(Duration.ofMillis(250))
          .until(() -> {
            assertAllUp(cluster);
            return clients.isDone();
          });
      clients.join();
    }
    Workers.inParallel(clientCount, i -> read(cluster, i, new Random(seed[i]), size, each));
    assertAllUp(cluster);
    assertThat(cluster.nodes())
        .allSatisfy(node -> assertThat(node.log()).content().doesNotContain("OutOfMemoryError"));
  }

  private static void assertAllUp(TestCluster cluster) {
    for (TestNode observer : cluster.nodes()) {
      Map<String, String> seen = TestCluster.statuses(observer);
      assertThat(seen.values()).as("members as %s sees them", observer.id()).containsOnly("up");
    }
  }

  private static int write(TestCluster cluster, int client, Random random, int size, int each) {
    byte[] value = new byte[size];
    for (int i = 0; i < each; i++) {
      random.nextBytes(value);
      String path = Paths.key("large", client + "-" + i) + "?timeout=60s";
      TestClient node = cluster.client((client + i) % 3);
      retryWhileOverloaded(() -> node.put(path, value)).expect(204);
    }
    return each;
  }

  private static int read(TestCluster cluster, int client, Random random, int size, int each) {
    byte[] expected = new byte[size];
    for (int i = 0; i < each; i++) {
      random.nextBytes(expected);
      String path = Paths.key("large", client + "-" + i) + "?timeout=60s";
      TestClient node = cluster.client((client + i + 1) % 3);
      Reply read = retryWhileOverloaded(() -> node.get(path));
      assertThat(read.status()).isEqualTo(200);
      assertThat(Arrays.equals(read.body(), expected)).as("the bytes of %s", path).isTrue();
    }
    return each;
  }

  /**
   * Repeats the request while the node sheds load. A 429 guarantees that the request had no effect.
   */
  private static Reply retryWhileOverloaded(Callable<Reply> request) {
    return await("a node that is not overloaded")
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .until(request, reply -> reply.status() != 429);
  }
}
