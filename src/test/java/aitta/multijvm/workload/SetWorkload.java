package aitta.multijvm.workload;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients that add unique elements to shared sets. Each client reads a set, merges the siblings,
 * adds one element, and writes the set back with the context of the read. Requests go to random
 * nodes and are never retried.
 */
public final class SetWorkload {
  /**
   * The client's timeout. It exceeds the timeout of its requests, and is needed because a frozen
   * node never responds.
   */
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(4);

  /**
   * After this many attempts to add an element, a set is replaced by a new set, so that values stay
   * small in long runs.
   */
  private static final int ELEMENTS_PER_SET = 60;

  /** The number of sets that clients add to at any time. */
  private static final int SETS = 4;

  private final TestCluster cluster;
  private final SetLedger ledger = new SetLedger();
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicInteger[] tries = new AtomicInteger[SETS];

  public SetWorkload(TestCluster cluster) {
    this.cluster = cluster;
    for (int i = 0; i < SETS; i++) {
      tries[i] = new AtomicInteger();
    }
  }

  public SetLedger ledger() {
    return ledger;
  }

  /** Starts the clients. They run until {@link #finish} is called. */
  public Workers.Running<Integer> start(int clients, Random random) {
    long[] seeds = random.longs(clients).toArray();
    return Workers.start(clients, client -> work(client, new Random(seeds[client])));
  }

  public void finish(Workers.Running<Integer> running) {
    stopped.set(true);
    running.join();
  }

  private int work(int client, Random random) throws IOException {
    int number = 0;
    try (Session session = new Session(CLIENT_TIMEOUT)) {
      while (!stopped.get()) {
        Workers.think();
        int set = random.nextInt(SETS);
        int generation = tries[set].getAndIncrement() / ELEMENTS_PER_SET;
        add(session, "set-" + set + "-" + generation, "e" + client + "-" + number++, random);
      }
    }
    return number;
  }

  private void add(Session session, String key, String element, Random random) {
    String path = path(key) + "?" + SHORT_TIMEOUT;
    try {
      Reply found = session.exchange(any(random), "GET", path, null);
      assertThat(found.status()).as("%s", found).isIn(200, 300, 404, 429, 503);
      if (found.status() == 503 || found.status() == 429) {
        return;
      }
      Set<String> elements = new TreeSet<>(elements(found));
      elements.add(element);
      byte[] body = String.join("\n", elements).getBytes(StandardCharsets.UTF_8);
      ledger.attempt(key, element);
      String context = found.context();
      Reply written = session.exchange(any(random), "PUT", path, body, "Aitta-Context", context);
      assertThat(written.status()).as("%s", written).isIn(204, 429, 503);
      if (written.status() == 204) {
        ledger.acknowledge(key, element);
      }
    } catch (IOException e) {
      // The node died or froze during the request, so the element may or may not have been added.
    }
  }

  private TestNode any(Random random) {
    return cluster.node(random.nextInt(cluster.nodes().size()));
  }

  public static String path(String key) {
    return Paths.key("sets", key);
  }

  /** Returns the union of the elements of all siblings in the response. */
  public static Collection<String> elements(Reply reply) {
    if (reply.status() == 404) {
      return List.of();
    }
    Set<String> merged = new TreeSet<>();
    List<String> versions = reply.status() == 300 ? reply.siblingTexts() : List.of(reply.text());
    versions.forEach(version -> version.lines().forEach(merged::add));
    return merged;
  }
}
