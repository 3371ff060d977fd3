package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.RawHttpConnection;
import aitta.cluster.Reply;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Floods one node of three with more writes than it has slots or memory for (guarantee 12). The
 * node must refuse the excess without effect, finish what it has admitted, and recover.
 *
 * <p>Each test keeps the admitted writes from finishing until it has received the refusals, so the
 * node is overloaded on a machine of any speed. {@code AdmissionQueueTest} and {@code OverloadTest}
 * check with a manual clock at what time a request is refused.
 */
@AcceptanceTest
@Tag("extended")
class FloodIT {
  /** A node with any heap keeps 256 connections open, so it closes none of these. */
  private static final int CLIENTS = 250;

  /** How many of the default 1,024 slots a node uses depends on its CPU, but it uses this many. */
  private static final int SLOTS = 8;

  private static final int HEAP_MEBIBYTES = 180;
  private static final byte[] SMALL_VALUE = "x".repeat(1 << 10).getBytes(StandardCharsets.UTF_8);
  private static final byte[] MEBIBYTE = "x".repeat(1 << 20).getBytes(StandardCharsets.UTF_8);

  private static TestCluster cluster;
  private static TestNode flooded;

  private final String bucket = Paths.fresh("flood");
  private final List<RawHttpConnection> clients = new ArrayList<>();

  @BeforeAll
  static void start() {
    cluster =
        TestCluster.of("flood", 3)
            .heap(HEAP_MEBIBYTES + "m")
            .config(
                TestLimits.FAULTLESS_CLUSTER_CONFIG,
                "aitta.http.max-requests-in-flight = " + SLOTS,
                // A stalled upload then keeps its memory for longer than the test waits.
                "aitta.request.time-factor = 100")
            .start();
    cluster.awaitHealthy();
    flooded = cluster.node(0);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Waits for a response on each new connection, so that the accept queue never overflows. */
  @BeforeEach
  void connect() throws IOException {
    for (int client = 0; client < CLIENTS; client++) {
      clients.add(flooded.connect());
      clients.get(client).exchange("GET", "/health/live", null).expect(200);
    }
  }

  @AfterEach
  void disconnect() throws IOException {
    for (RawHttpConnection client : clients) {
      client.close();
    }
  }

  @Test
  void writesBeyondTheSlotsAreRefusedWhileAdmittedWritesWaitForAPausedOwner() throws IOException {
    cluster.node(2).pause();
    try {
      for (int client = 0; client < SLOTS; client++) {
        sendSmallWrite(client, "?w=all");
      }
      for (int client = 0; client < SLOTS; client++) {
        String key = key(client);
        await("the admitted write " + key + " to reach the other running node")
            .until(() -> cluster.client(1).get(key + "?r=1").status() == 200);
      }

      // These writes do not need the paused owner, so they would succeed if they were admitted.
      for (int client = SLOTS; client < CLIENTS; client++) {
        sendSmallWrite(client, "?timeout=2s");
      }
      flooded.client().get("/health/ready").expect(200);
      for (int client = SLOTS; client < CLIENTS; client++) {
        assertRefused(clients.get(client).read());
      }
    } finally {
      cluster.node(2).resume();
    }

    for (int client = 0; client < SLOTS; client++) {
      clients.get(client).read().expect(204);
      assertStored(client, SMALL_VALUE);
    }
    for (int client = SLOTS; client < CLIENTS; client++) {
      assertAbsent(client);
    }
    assertRecovered(SMALL_VALUE);
  }

  @Test
  void uploadsBeyondTheHeapAreRefusedWhileAdmittedUploadsLackTheirLastByte() {
    byte[] allButLastByte = Arrays.copyOf(MEBIBYTE, MEBIBYTE.length - 1);
    CountDownLatch mayFinish = new CountDownLatch(1);
    AtomicInteger responses = new AtomicInteger();
    List<Reply> replies;
    try (Workers.Running<Boolean> senders =
            Workers.start(CLIENTS, client -> upload(client, allButLastByte, mayFinish));
        Workers.Running<Reply> readers =
            Workers.start(
                CLIENTS,
                client -> {
                  try (RawHttpConnection connection = clients.get(client)) {
                    Reply reply = connection.read();
                    responses.incrementAndGet();
                    return reply;
                  }
                })) {
      await("responses to the uploads that cannot fit into the heap")
          .until(() -> readers.isDone() || responses.get() >= CLIENTS - HEAP_MEBIBYTES);
      mayFinish.countDown();
      replies = readers.join();
      senders.join();
    }

    for (int client = 0; client < CLIENTS; client++) {
      if (replies.get(client).status() == 204) {
        assertStored(client, MEBIBYTE);
      } else {
        assertRefused(replies.get(client));
        assertAbsent(client);
      }
    }
    assertThat(replies).extracting(Reply::status).contains(204);
    assertThat(replies).extracting(Reply::text).anyMatch(text -> text.contains("memory limit"));
    assertRecovered(MEBIBYTE);
  }

  private String key(int client) {
    return Paths.key(bucket, "key" + client);
  }

  private void sendSmallWrite(int client, String query) throws IOException {
    clients.get(client).send(RawHttpConnection.request("PUT", key(client) + query, SMALL_VALUE));
  }

  /**
   * Sends a write whose value consists of {@code start} and one more byte, which waits for the
   * latch.
   *
   * @return false if the connection was closed first, as it is after a refusal
   */
  private boolean upload(int client, byte[] start, CountDownLatch mayFinish)
      throws InterruptedException {
    RawHttpConnection connection = clients.get(client);
    String length = Integer.toString(start.length + 1);
    try {
      connection.send(
          RawHttpConnection.request("PUT", key(client), null, "Content-Length", length));
      connection.send(start);
      mayFinish.await();
      connection.send("x");
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static void assertRefused(Reply reply) {
    reply.expectProblem(429, "overloaded").requireHeader("Retry-After");
  }

  private void assertStored(int client, byte[] value) {
    Reply read = flooded.client().get(key(client) + "?r=all").expect(200);
    assertThat(Arrays.mismatch(read.body(), value))
        .as("the first wrong byte of %s", key(client))
        .isEqualTo(-1);
  }

  private void assertAbsent(int client) {
    flooded.client().get(key(client) + "?r=all").expect(404);
  }

  /** Checks that all nodes accept a write like those of the flood, and have freed their memory. */
  private void assertRecovered(byte[] value) {
    for (TestNode node : cluster.nodes()) {
      await("empty accounts on " + node.id())
          .untilAsserted(() ->
              assertThat(node.client().get("/metrics").text().lines())
                  .filteredOn(line -> line.startsWith("aitta_memory_used_bytes"))
                  .isNotEmpty()
                  .allMatch(line -> line.endsWith(" 0.0")));
      node.client().put(Paths.key(bucket, node.id()) + "?w=all", value).expect(204);
      assertThat(node.logSinceStart()).doesNotContain("OutOfMemoryError");
    }
  }
}
