package aitta.multijvm.workload;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.Paths;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A job queue on a Redis list. Producers connect to the surviving nodes; workers block on those
 * nodes and on one that will be killed. Each worker moves its jobs to its own list with BLMOVE (the
 * reliable queue pattern), so no job may be lost.
 */
public final class JobWorkload {
  private static final int PRODUCERS = 2;
  private static final int WORKERS_AT_A_NODE = 3;
  private static final String END = "end";

  private final String fresh = Paths.fresh("jobs");
  private final List<TestNode> living;
  private final TestNode dying;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  // When a worker on each node last received a job.
  private final Map<TestNode, AtomicLong> doneNanos = new ConcurrentHashMap<>();
  private final AtomicLong longestNanos = new AtomicLong();
  private final AtomicBoolean over = new AtomicBoolean();

  public JobWorkload(List<TestNode> living, TestNode dying) {
    this.living = living;
    this.dying = dying;
  }

  public Workers.Running<Integer> start() {
    int workers = (living.size() + 1) * WORKERS_AT_A_NODE;
    return Workers.start(
        workers + PRODUCERS,
        number -> {
          int place = number % (living.size() + 1);
          if (number >= workers) {
            return produce(living.get(number % living.size()), number);
          }
          return work(place == living.size() ? dying : living.get(place), number);
        });
  }

  private int produce(TestNode node, int number) {
    int count = 0;
    try (ReconnectingRedis client = new ReconnectingRedis(node::redis)) {
      while (!over.get()) {
        Workers.think();
        String job = number + "-" + count++;
        if (client.ask("RPUSH", fresh, job).matches("[0-9]+")) {
          acknowledged.add(job);
        }
      }
    }
    return count;
  }

  private int work(TestNode node, int number) {
    int count = 0;
    try (ReconnectingRedis client = new ReconnectingRedis(node::redis)) {
      while (true) {
        String job = client.ask("BLMOVE", fresh, own(number), "LEFT", "RIGHT", "0");
        boolean isClosed = job.equals(ReconnectingRedis.CLOSED);
        if (isClosed ? node == dying : job.equals('"' + END + '"')) {
          return count;
        } else if (isClosed) {
          continue;
        }
        assertThat(job).startsWith("\"");
        count++;
        if (node != dying) {
          note(node);
        }
      }
    }
  }

  private String own(int worker) {
    return fresh + "-of-" + worker;
  }

  private void note(TestNode node) {
    long now = System.nanoTime();
    long before = doneNanos.computeIfAbsent(node, any -> new AtomicLong(now)).getAndSet(now);
    longestNanos.accumulateAndGet(now - before, Math::max);
  }

  public int acknowledged() {
    return acknowledged.size();
  }

  /** Returns the longest time, in ms, for which the workers on a surviving node received no job. */
  public long longestMillis() {
    return longestNanos.get() / 1_000_000;
  }

  /**
   * Stops the workload and asserts that each acknowledged job went to exactly one worker or is
   * still queued.
   */
  public void finish(Workers.Running<Integer> running) {
    over.set(true);
    int workers = (living.size() + 1) * WORKERS_AT_A_NODE;
    try (ReconnectingRedis client = new ReconnectingRedis(living.get(0)::redis)) {
      for (int i = 0; i < workers; i++) {
        client.ask("RPUSH", fresh, END);
      }
      running.join();
      // Collect all jobs, starting with those that no worker took from the queue.
      StringBuilder given = new StringBuilder(client.ask("LRANGE", fresh, "0", "-1"));
      for (int i = 0; i < workers; i++) {
        given.append(client.ask("LRANGE", own(i), "0", "-1"));
      }
      List<String> jobs = List.of(given.toString().split("[^0-9a-z-]+"));
      assertThat(jobs.stream().filter(job -> job.contains("-"))).doesNotHaveDuplicates();
      assertThat(jobs).containsAll(acknowledged);
    }
  }
}
