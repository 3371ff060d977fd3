package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.FaultSchedule;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.SlowLinks;
import aitta.cluster.StallableDisk;
import aitta.cluster.TestNetwork;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.multijvm.workload.Session;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests nodes, links and disks that are slow or hang instead of failing. No request may exceed its
 * timeout, and most requests must still succeed.
 */
@AcceptanceTest
class SlowNotDeadIT {
  private static final int NODES = 4;

  /** The index of the node that is slowed down. */
  private static final int SLOW = 3;

  private static final int CLIENTS = 4;
  private static final int KEYS = 50;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** The time allowed beyond the request timeout, because all nodes share one busy machine. */
  private static final Duration SLACK = Duration.ofSeconds(3);

  /**
   * Each fault lasts for at least this many requests. It also lasts for at least {@link #WATCHED},
   * which gives the failure detector time to notice the fault.
   */
  private static final int REQUESTS = 300;

  private static final Duration WATCHED =
      FaultSchedule.Pace.DEFAULT.detectionTime().multipliedBy(2);

  private final String bucket = Paths.fresh("slow");
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicInteger answered = new AtomicInteger();
  private final AtomicInteger succeeded = new AtomicInteger();
  private final AtomicLong longestNanos = new AtomicLong();
  private Duration timeout = TIMEOUT;

  @Test
  @Tag("extended")
  @FaultyCluster(nodes = NODES)
  void requestsBypassAFrozenNodeWithinTheirTimeout(Faults faults) {
    timeout = TestLimits.REQUEST;
    TestNode frozen = faults.node(SLOW);
    underLoad(faults, faults.cluster().nodes().subList(0, SLOW), frozen::pause, frozen::resume);
    assertThat(succeeded.get()).isGreaterThan(answered.get() * 9 / 10);
  }

  @Test
  @Tag("endurance")
  @Tag("external")
  @FaultyCluster(nodes = NODES, separate = true)
  void requestsFinishInTimeWhenOneNodeHas200MillisecondLinks(Faults faults) {
    List<SlowLinks> slow = new ArrayList<>();
    Duration delay = Duration.ofMillis(200);
    underLoad(
        faults,
        faults.cluster().nodes(),
        () -> slow.add(SlowLinks.around(faults.network(), SLOW, 7600, delay)),
        () -> {
          assertThat(slow.get(0).passed()).as("bytes sent over the slow links").isPositive();
          slow.get(0).close();
        });
    expectAllFasterThan(TIMEOUT.plus(SLACK));
    assertThat(succeeded.get()).isGreaterThan(answered.get() / 2);
  }

  @Test
  @Tag("endurance")
  @Tag("external")
  @FaultyCluster(nodes = NODES, separate = true)
  void everyRequestGetsAResponseAt20PercentPacketLoss(Faults faults) {
    TestNetwork network = faults.network();
    underLoad(faults, faults.cluster().nodes(), () -> network.lose(0.2), () -> network.lose(0));
    expectAllFasterThan(TIMEOUT.plus(SLACK));
    assertThat(succeeded.get()).isGreaterThan(answered.get() / 2);
  }

  @Test
  @Tag("external")
  @FaultyCluster(nodes = NODES, separate = true)
  void stalledDiskDoesNotStallOtherNodes(Faults faults) {
    StallableDisk disk = faults.disk();
    int known = faults.node(SLOW).logSinceStart().length();
    underLoad(
        faults,
        faults.cluster().nodes(),
        () -> {
          disk.stall();
          assertThat(IntStream.range(0, KEYS).mapToObj(key -> writeToAllOwners(faults, key)))
              .as("statuses of writes with w=all")
              .contains(503);
        },
        disk::resume);
    assertThat(succeeded.get()).isGreaterThan(answered.get() / 2);
    // The log must show no full disk: a node with a full disk rejects writes instead of blocking,
    // so the stall would not have been tested.
    assertThat(faults.node(SLOW).logSinceStart().substring(known))
        .doesNotContain("accepts no new data");
  }

  /**
   * Runs clients against {@code nodes} during a fault, and asserts that every request got a
   * response in time. {@code begin} injects the fault and {@code end} removes it.
   */
  private void underLoad(Faults faults, List<TestNode> nodes, Runnable begin, Runnable end) {
    long[] seeds = faults.random().longs(CLIENTS).toArray();
    boolean begun = false;
    try (Workers.Running<Integer> load =
        Workers.start(CLIENTS, client -> ask(nodes, new Random(seeds[client])))) {
      awaitAnswers(load, REQUESTS / 10);
      begun = true;
      begin.run();
      answered.set(0);
      succeeded.set(0);
      long since = System.nanoTime();
      awaitAnswers(load, REQUESTS);
      await("the fault to be noticed").until(() -> System.nanoTime() - since >= WATCHED.toNanos());
      stopped.set(true);
      load.join();
    } finally {
      if (begun) {
        end.run();
      }
    }
    System.out.printf(
        "%s of %s requests succeeded, the longest took %d ms%n",
        succeeded, answered, longestNanos.get() / 1_000_000);
    // A request that waits for a silent node uses up at least half of its timeout.
    expectAllFasterThan(TestLimits.REQUEST.dividedBy(2));
  }

  private void expectAllFasterThan(Duration limit) {
    assertThat(Duration.ofNanos(longestNanos.get())).as("the longest request").isLessThan(limit);
  }

  private void awaitAnswers(Workers.Running<Integer> load, int count) {
    await("answers")
        .pollInterval(Duration.ofMillis(10))
        .until(() -> load.isDone() || answered.get() >= count);
    if (load.isDone()) {
      load.join(); // Rethrows the worker's failure.
    }
  }

  private int ask(List<TestNode> nodes, Random random) throws IOException {
    int count = 0;
    try (Session session = new Session()) {
      for (; !stopped.get(); count++) {
        Workers.think();
        TestNode node = nodes.get(random.nextInt(nodes.size()));
        String path =
            Paths.key(bucket, "k" + random.nextInt(KEYS)) + "?timeout=" + timeout.toMillis() + "ms";
        byte[] value = ("v" + count).getBytes(StandardCharsets.US_ASCII);
        long start = System.nanoTime();
        Reply reply =
            random.nextBoolean()
                ? session.exchange(node, "GET", path, null)
                : session.exchange(node, "PUT", path, value);
        longestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
        assertThat(reply.status()).as("%s", reply).isIn(200, 204, 300, 404, 429, 503);
        answered.incrementAndGet();
        if (reply.status() < 429) {
          succeeded.incrementAndGet();
        }
      }
    }
    return count;
  }

  private int writeToAllOwners(Faults faults, int key) {
    String path = Paths.key(bucket, "k" + key) + "?w=all&strict=true&timeout=100ms";
    return faults.node(0).client().put(path, "by all").status();
  }
}
