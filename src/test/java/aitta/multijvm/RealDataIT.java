package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.Seeds;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.multijvm.workload.RealRecord;
import aitta.multijvm.workload.Session;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Writes realistic data through all nodes concurrently and reads it back, with and without crashes.
 */
@AcceptanceTest
class RealDataIT {
  private static final int WORKERS = 16;

  /** A restarted node must catch up, through hints or anti-entropy, within this time. */
  private static final Duration CATCH_UP_LIMIT = Duration.ofSeconds(60);

  private TestCluster cluster;
  private List<RealRecord> records;

  /** Selects every {@code step}th record as the test's data set. */
  private void begin(Faults faults, int step) throws IOException {
    cluster = faults.cluster();
    List<RealRecord> all = RealRecord.all();
    records = IntStream.range(0, all.size()).filter(i -> i % step == 0).mapToObj(all::get).toList();
  }

  @Test
  @Tag("endurance")
  @Tag("external")
  @FaultyCluster(nodes = 3)
  void everyRecordIsReadBackByteForByteThroughAnotherNode(Faults faults) throws IOException {
    begin(faults, 16);
    forEach(
        records,
        (session, i) -> {
          RealRecord record = records.get(i);
          String path = record.pathIn("");
          session
              .exchange(node(i), "PUT", path, record.value(), "Content-Type", record.contentType())
              .expect(204);
        });
    forEach(
        records,
        (session, i) -> {
          RealRecord record = records.get(i);
          String path = record.pathIn("");
          Reply reply = session.exchange(node(i + 1), "GET", path, null).expect(200);
          assertThat(reply.body()).as("%s", reply).isEqualTo(record.value());
          assertThat(reply.requireHeader("Content-Type").replace(" ", ""))
              .isEqualToIgnoringCase(record.contentType().replace(" ", ""));
        });
  }

  @Test
  @Tag("endurance")
  @Tag("external")
  @FaultyCluster(nodes = 3)
  void nodeKilledUnderLoadCatchesUpAfterItsRestart(Faults faults) throws IOException {
    begin(faults, 16);
    TestNode victim = cluster.node(2);
    Set<Integer> retried = loadWhileOneDies("kill-", victim);
    // Each worker has at most one request in flight and avoids the killed node afterwards.
    assertThat(retried).as("requests that had to be repeated").hasSizeBetween(1, WORKERS);

    victim.start();
    victim.awaitReady();
    long deadline = System.nanoTime() + CATCH_UP_LIMIT.toNanos();
    awaitFreshSampleAt(victim, "kill-", deadline);
    Set<Integer> wrong = wrongAt(victim, "kill-", range(records.size()));
    // Records that were stale on the first read are read again. Most records are not stale.
    await("records that " + victim.id() + " missed")
        .atMost(Duration.ofNanos(Math.max(1_000_000_000L, deadline - System.nanoTime())))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> {
          wrong.retainAll(wrongAt(victim, "kill-", wrong));
          assertThat(wrong).as("records missing on %s", victim.id()).isEmpty();
        });
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 3)
  void killingAllNodesLosesNoAcknowledgedWrite(Faults faults) throws IOException {
    cluster = faults.cluster();
    records = RealRecord.generated(1500);
    String there = Paths.key("crash", "there");
    cluster.client(0).put(there + "?w=all", "there").expect(204);
    JsonNode ring = ring(cluster.node(0));
    int[] attempted = new int[records.size()];
    int[] acknowledged = new int[records.size()];
    loadUntilAllAreKilled("crash-", attempted, acknowledged);

    expectToServeAlone(cluster.node(1), there);
    cluster.node(0).start();
    cluster.node(2).start();
    TestNode.awaitAllReady(cluster.nodes());
    cluster.awaitAllUp();
    cluster.nodes().forEach(node -> assertThat(ring(node)).isEqualTo(ring));

    forEach(
        records,
        (session, i) -> {
          Reply reply = answered(session, node(i), records.get(i).pathIn("crash-") + "?r=quorum");
          assertThat(isValidAfterCrash(reply, records.get(i), acknowledged[i], attempted[i]))
              .as("after %d of %d writes: %s", acknowledged[i], attempted[i], reply)
              .isTrue();
        });
    for (TestNode owner : cluster.nodes()) {
      Set<Integer> wrong = ConcurrentHashMap.newKeySet();
      wrong.addAll(range(records.size()));
      await("every record at " + owner.id())
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(() -> {
            removeValidRecords(owner, wrong, acknowledged, attempted);
            assertThat(wrong).as("records missing on %s", owner.id()).isEmpty();
          });
    }
  }

  /** Checks that a node with data serves requests without its peers or seeds. */
  private static void expectToServeAlone(TestNode alone, String there) {
    alone.startAndAwaitReady();
    String path = Paths.key("crash", "alone");
    alone.client().put(path + "?w=one", "alone").expect(204);
    assertThat(alone.client().get(path + "?r=one").expect(200).text()).isEqualTo("alone");
    assertThat(alone.client().get(there + "?r=one").expect(200).text()).isEqualTo("there");
    alone
        .client()
        .put(path + "?strict=true&" + SHORT_TIMEOUT, "x")
        .expectProblem(503, "quorum-not-met");
  }

  private static JsonNode ring(TestNode node) {
    return node.client().get("/v1/cluster/ring").expect(200).json();
  }

  /**
   * Writes the records through all nodes, and kills the victim after a third of them. Returns the
   * indexes of the records that had to be retried.
   */
  private Set<Integer> loadWhileOneDies(String prefix, TestNode victim) {
    AtomicInteger done = new AtomicInteger();
    AtomicBoolean victimGone = new AtomicBoolean();
    Set<Integer> retried = ConcurrentHashMap.newKeySet();
    Step step =
        (session, i) -> {
          String path = records.get(i).pathIn(prefix);
          TestNode first = node(i) == victim && victimGone.get() ? node(i + 1) : node(i);
          Reply reply;
          try {
            reply = session.exchange(first, "PUT", path, records.get(i).value());
          } catch (IOException e) {
            assertThat(first).as("the node that failed a request: %s", e).isSameAs(victim);
            victimGone.set(true);
            retried.add(i);
            reply = session.exchange(node(i + 1), "PUT", path, records.get(i).value());
          }
          reply.expect(204);
          done.incrementAndGet();
        };
    try (Workers.Running<Integer> load =
        Workers.start(WORKERS, worker -> steps(records, worker, step))) {
      await("a third of the records")
          .pollInterval(Duration.ofMillis(10))
          .until(() -> load.isDone() || done.get() > records.size() / 3);
      victim.kill();
      load.join();
    }
    return retried;
  }

  private void loadUntilAllAreKilled(String prefix, int[] attempted, int[] acknowledged) {
    AtomicInteger done = new AtomicInteger();
    AtomicBoolean killing = new AtomicBoolean();
    Step step =
        (session, i) -> {
          for (int version = 1; version <= 2 && !killing.get(); version++) {
            attempted[i] = version;
            byte[] value = records.get(i).value(version);
            if (!isAcknowledged(session, node(i + version), prefix, i, value, killing)) {
              return;
            }
            acknowledged[i] = version;
            done.incrementAndGet();
          }
        };
    try (Workers.Running<Integer> load =
        Workers.start(WORKERS, worker -> steps(records, worker, step))) {
      await("half of the writes")
          .pollInterval(Duration.ofMillis(10))
          .until(() -> load.isDone() || done.get() > records.size());
      killing.set(true);
      cluster.killAll();
      load.join();
    }
    System.out.println("acknowledged before all nodes were killed: " + done);
  }

  private boolean isAcknowledged(
      Session session, TestNode node, String prefix, int i, byte[] value, AtomicBoolean killing) {
    try {
      String path = records.get(i).pathIn(prefix);
      Reply reply = session.exchange(node, "PUT", path, value);
      assertThat(reply.status() == 204 || killing.get()).as("%s", reply).isTrue();
      return reply.status() == 204;
    } catch (IOException e) {
      assertThat(killing).as("whether nodes are being killed, which would explain %s", e).isTrue();
      return false;
    }
  }

  /**
   * Reads samples of keys until one sample is entirely up to date on the node. Each sample consists
   * of keys that have not been read before, so that read repair cannot have updated them.
   */
  private void awaitFreshSampleAt(TestNode node, String prefix, long deadline) {
    List<Integer> unread = new ArrayList<>(range(records.size()));
    Random random = Seeds.random("sample of keys");
    Collections.shuffle(unread, random);
    await("records that " + node.id() + " missed, see " + node.log())
        .atMost(Duration.ofNanos(deadline - System.nanoTime()))
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> {
          List<Integer> fresh = unread.subList(0, Math.min(100, unread.size()));
          boolean allThere = wrongAt(node, prefix, fresh).isEmpty();
          fresh.clear();
          return allThere;
        });
  }

  /** Returns the indexes of the records that are missing or different in the node's own replica. */
  private Set<Integer> wrongAt(TestNode node, String prefix, Iterable<Integer> indexes) {
    List<Integer> asked = new ArrayList<>();
    indexes.forEach(asked::add);
    ConcurrentLinkedQueue<Integer> wrong = new ConcurrentLinkedQueue<>();
    forEach(
        asked,
        (session, k) -> {
          RealRecord record = records.get(asked.get(k));
          Reply reply = session.exchange(node, "GET", record.pathIn(prefix) + "?r=one", null);
          if (!isOnly(reply, record.value())) {
            wrong.add(asked.get(k));
          }
        });
    Set<Integer> found = ConcurrentHashMap.newKeySet();
    found.addAll(wrong);
    return found;
  }

  private void removeValidRecords(
      TestNode owner, Set<Integer> wrong, int[] acknowledged, int[] attempted) {
    List<Integer> asked = new ArrayList<>(wrong);
    forEach(
        asked,
        (session, k) -> {
          int i = asked.get(k);
          Reply reply =
              session.exchange(owner, "GET", records.get(i).pathIn("crash-") + "?r=one", null);
          if (isValidAfterCrash(reply, records.get(i), acknowledged[i], attempted[i])) {
            wrong.remove(i);
          }
        });
  }

  /**
   * Reads the key, retrying on 503: after a crash, a replica may need a moment to verify its data.
   */
  private static Reply answered(Session session, TestNode node, String path) throws IOException {
    Reply first = session.exchange(node, "GET", path, null);
    if (first.status() != 503) {
      return first;
    }
    return await("an answer to " + path)
        .until(() -> session.exchange(node, "GET", path, null), reply -> reply.status() != 503);
  }

  /**
   * Returns whether the response holds the last acknowledged write, the write that was in flight
   * during the crash, or both as siblings.
   */
  private static boolean isValidAfterCrash(
      Reply reply, RealRecord record, int acknowledged, int attempted) {
    if (acknowledged == attempted && acknowledged > 0) {
      return reply.status() == 200 && Arrays.equals(reply.body(), record.value(acknowledged));
    }
    if (reply.status() == 404) {
      return acknowledged == 0;
    }
    if (reply.status() == 300) {
      return reply.siblings().stream()
          .allMatch(sibling ->
              Arrays.equals(sibling.value(), record.value(attempted))
                  || Arrays.equals(sibling.value(), record.value(acknowledged)));
    }
    return reply.status() == 200
        && (Arrays.equals(reply.body(), record.value(attempted))
            || acknowledged > 0 && Arrays.equals(reply.body(), record.value(acknowledged)));
  }

  /**
   * Returns whether every version has this value. A retried write may be a sibling of its first
   * attempt.
   */
  private static boolean isOnly(Reply reply, byte[] value) {
    if (reply.status() == 300) {
      return reply.siblings().stream().allMatch(s -> Arrays.equals(s.value(), value));
    }
    return reply.status() == 200 && Arrays.equals(reply.body(), value);
  }

  private interface Step {
    void take(Session session, int index) throws IOException;
  }

  private static void forEach(List<?> items, Step step) {
    Workers.inParallel(WORKERS, worker -> steps(items, worker, step));
  }

  private static int steps(List<?> items, int worker, Step step) throws IOException {
    int done = 0;
    try (Session session = new Session()) {
      for (int i = worker; i < items.size(); i += WORKERS) {
        step.take(session, i);
        done++;
      }
    }
    return done;
  }

  private TestNode node(int index) {
    return cluster.node(index % 3);
  }

  private static List<Integer> range(int size) {
    List<Integer> numbers = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      numbers.add(i);
    }
    return numbers;
  }
}
