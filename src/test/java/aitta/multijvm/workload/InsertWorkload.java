package aitta.multijvm.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.RingChecks;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Clients that write each key only once, so that no later write can hide the loss of an earlier
 * one. The value of a key is its path.
 */
public final class InsertWorkload implements AutoCloseable {
  /** The pause between writes. It limits the number of keys that a test must check at its end. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final int WRITES_PER_PHASE = 15;
  private static final int CHECKERS = 16;

  private final String prefix = Paths.fresh("insert") + "-";
  private final List<TestNode> nodes;
  private final String query;
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicIntegerArray counts; // acknowledged writes by client
  private final Workers.Running<Integer> running;
  private volatile boolean stopped;

  /**
   * Starts one client per bucket. Each client uses the nodes in rotation.
   *
   * @param query the query string of all reads and writes, such as {@code ?strict=true}, or empty
   */
  public InsertWorkload(List<TestNode> nodes, String query, String... buckets) {
    this.nodes = List.copyOf(nodes);
    this.query = query;
    counts = new AtomicIntegerArray(buckets.length);
    running = Workers.start(buckets.length, client -> write(client, buckets[client]));
  }

  private int write(int client, String bucket) throws IOException {
    try (Session session = new Session()) {
      for (int i = 0; !stopped; i++) {
        Workers.think(PAUSE);
        String path = Paths.key(bucket, prefix + i);
        TestNode node = nodes.get(i % nodes.size());
        try {
          Reply reply = session.exchange(node, "PUT", path + query, path.getBytes(UTF_8));
          assertThat(reply.status()).as("%s", reply).isIn(204, 429, 503);
          if (reply.status() == 204) {
            acknowledged.add(path);
            counts.incrementAndGet(client);
          } else {
            failures.add(node + ": " + reply);
          }
        } catch (IOException e) {
          failures.add(node + ": " + e);
        }
      }
    }
    return counts.get(client);
  }

  /** Waits until some more writes of every client have been acknowledged. */
  public void awaitMore() {
    int[] before = IntStream.range(0, counts.length()).map(counts::get).toArray();
    await("more acknowledged writes")
        .until(() ->
            IntStream.range(0, before.length)
                .allMatch(i ->
                    counts.get(i) > before[i] + WRITES_PER_PHASE
                        || running.futures().get(i).isDone()));
  }

  public void finish() {
    stopped = true;
    System.out.printf("inserts: %s acknowledged, %d failed%n", running.join(), failures.size());
  }

  /** Describes the writes that were not acknowledged. */
  public List<String> failures() {
    return List.copyOf(failures);
  }

  /** Asserts that a node returns every write that has been acknowledged so far. */
  public void expectReadable(TestNode node) {
    forEachAcknowledged(path -> {
      Reply read = RingChecks.getWhenAvailable(node, path + query);
      // A write whose first owner is slow can be stored twice, as equal siblings.
      assertThat(read.status() == 300 ? read.siblingTexts() : List.of(read.expect(200).text()))
          .containsOnly(path);
    });
  }

  /** Runs a check for the path of every acknowledged write, on several threads. */
  public void forEachAcknowledged(Consumer<String> check) {
    List<String> paths = List.copyOf(acknowledged);
    Workers.inParallel(
        CHECKERS,
        worker -> {
          for (int i = worker; i < paths.size(); i += CHECKERS) {
            check.accept(paths.get(i));
          }
          return null;
        });
  }

  @Override
  public void close() {
    running.close();
  }
}
