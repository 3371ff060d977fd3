package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.RawHttpConnection;
import aitta.cluster.Reply;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Writes many small records to one node with a small heap, to show that capacity is limited by the
 * disk and not by memory.
 *
 * <p>The node's memory settings are sized for {@code -Daitta.bulk.records=5000000}.
 */
@AcceptanceTest
class BulkIT {
  private static final int RECORDS = Integer.getInteger("aitta.bulk.records", 400_000);
  private static final int CONNECTIONS = 32;

  /** Maximum number of pipelined requests in flight on each connection. */
  private static final int MAX_IN_FLIGHT = 16;

  /**
   * Approximate number of records to read back after the restart. A larger data set is sampled at
   * even intervals.
   */
  private static final int READ_BACK = 200_000;

  @Test
  @Tag("endurance")
  void nodeWithSmallHeapStoresManyRecordsAndKeepsThemAfterAKill() {
    TestCluster bulk = TestCluster.of("bulk", 1).heap("512m").with("AITTA_RANGES", "128");
    try (TestCluster cluster = bulk.start()) {
      TestNode node = cluster.node(0);
      long start = System.nanoTime();
      Workers.inParallel(CONNECTIONS, worker -> exchange(node, worker, 1, true));
      report("written", RECORDS, start);

      node.kill();
      start = System.nanoTime();
      node.start();
      // Only unflushed writes are replayed, so recovery time is independent of the record count.
      node.awaitReady(Duration.ofSeconds(60));
      report("back after kill -9", 1, start);

      int stride = Math.max(1, RECORDS / READ_BACK);
      start = System.nanoTime();
      Workers.inParallel(CONNECTIONS, worker -> exchange(node, worker, stride, false));
      report("read", RECORDS / stride, start);
      assertThat(node.log()).content().doesNotContain("OutOfMemoryError");
    }
  }

  /**
   * Writes or reads the records that are assigned to one worker, using a sliding window of
   * pipelined requests.
   */
  private static int exchange(TestNode node, int worker, int stride, boolean write)
      throws IOException {
    Deque<Integer> inFlight = new ArrayDeque<>();
    int done = 0;
    try (RawHttpConnection connection = node.connect()) {
      ByteArrayOutputStream batch = new ByteArrayOutputStream();
      for (int i = worker * stride; i < RECORDS; i += CONNECTIONS * stride) {
        String path = Paths.key("bulk", key(i)) + "?timeout=60s";
        batch.writeBytes(
            write
                ? RawHttpConnection.request("PUT", path, value(i))
                : RawHttpConnection.request("GET", path, null));
        inFlight.add(i);
        if (inFlight.size() == MAX_IN_FLIGHT) {
          connection.send(batch.toByteArray());
          batch.reset();
          // Half of the window stays in flight, so that neither client nor server is idle.
          while (inFlight.size() > MAX_IN_FLIGHT / 2) {
            check(connection.read(), inFlight.remove(), write);
            done++;
          }
        }
      }
      connection.send(batch.toByteArray());
      while (!inFlight.isEmpty()) {
        check(connection.read(), inFlight.remove(), write);
        done++;
      }
    }
    return done;
  }

  private static void check(Reply reply, int i, boolean write) {
    if (write) {
      reply.expect(204);
    } else if (reply.status() != 200 || !Arrays.equals(reply.body(), value(i))) {
      throw new AssertionError("record " + i + " came back as " + reply);
    }
  }

  private static String key(int i) {
    return String.format("record-%09d", i);
  }

  /** Returns a 100-byte value that is unique to record {@code i}. */
  private static byte[] value(int i) {
    byte[] value = new byte[100];
    Arrays.fill(value, (byte) '.');
    byte[] number = Integer.toString(i).getBytes(StandardCharsets.US_ASCII);
    System.arraycopy(number, 0, value, i % 80, number.length);
    return value;
  }

  private static void report(String what, int count, long startNanos) {
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    System.out.printf("bulk: %d %s in %.1f s%n", count, what, seconds);
  }
}
