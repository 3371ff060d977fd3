package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.client.AittaClient;
import aitta.client.Value;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.RingChecks;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the shopping cart of the Dynamo paper (section 4.4) while nodes are killed and restarted.
 * Each client reads a cart, merges the siblings, adds an item and writes the result back. No
 * acknowledged item may be lost, and no call of the Java client may fail.
 */
@AcceptanceTest
@Tag("endurance")
class CartIT {
  private static final int CLIENTS = 8;
  private static final int CARTS = 2;

  /**
   * Clients switch to a new cart after this many items, so that requests do not get slower as the
   * test runs.
   */
  private static final int ITEMS_PER_CART = 200;

  private final Map<String, Set<String>> attempted = new ConcurrentHashMap<>();
  private final Map<String, Set<String>> acknowledged = new ConcurrentHashMap<>();
  private final AtomicInteger[] tries = {new AtomicInteger(), new AtomicInteger()};
  private final AtomicInteger count = new AtomicInteger();
  private final AtomicBoolean closing = new AtomicBoolean();
  private TestCluster cluster;

  @Test
  @FaultyCluster(nodes = 3)
  void cartsLoseNoAcknowledgedItemWhileNodesRestart(Faults faults) {
    cluster = faults.cluster();
    Random random = faults.random();
    long[] seeds = random.longs(CLIENTS).toArray();
    TestNode killed = cluster.node(random.nextInt(3));
    JsonNode ring = ring();
    try (AittaClient javaClient = TestClients.of(killed.url());
        Workers.Running<Integer> calling = Workers.start(2, caller -> call(javaClient, caller));
        Workers.Running<Integer> shopping =
            Workers.start(CLIENTS, client -> shop(client, new Random(seeds[client])))) {
      // Faults are triggered by item count, not by time, so a slow machine runs the same scenario.
      awaitItems(shopping, 10 + random.nextInt(40));
      killed.kill();
      awaitItems(shopping, 10 + random.nextInt(40));
      killed.startAndAwaitReady();
      cluster.awaitAllUp(); // Only one node is down at a time.

      TestNode restarted = cluster.node((cluster.nodes().indexOf(killed) + 1) % 3);
      assertThat(restarted.term()).as("exit code of %s after SIGTERM", restarted.id()).isZero();
      restarted.startAndAwaitReady();
      awaitItems(shopping, 10);
      closing.set(true);
      shopping.join();
      calling.join();
    }
    assertThat(ring()).as("the ring, which restarts must not change").isEqualTo(ring);
    System.out.println("items acknowledged: " + count);
    for (String cart : attempted.keySet()) {
      for (TestNode node : cluster.nodes()) {
        Collection<String> items = items(RingChecks.getWhenAvailable(node, cart + "?r=quorum"));
        assertThat(items)
            .as("%s at %s", cart, node.id())
            .containsAll(itemsOf(acknowledged, cart))
            .isSubsetOf(attempted.get(cart));
      }
    }
  }

  private JsonNode ring() {
    return cluster.client(0).get("/v1/cluster/ring").expect(200).json();
  }

  /** Writes and reads through the Java client until the test ends. No call may fail. */
  private int call(AittaClient client, int caller) {
    int number = 0;
    for (; !closing.get(); number++) {
      Workers.think();
      Key key = Key.of("work", caller + "-" + number % 50);
      Value value = Value.text("" + number);
      client.put(key, value);
      assertThat(client.get(key).values()).contains(value);
    }
    return number;
  }

  private void awaitItems(Workers.Running<Integer> shopping, int more) {
    int target = count.get() + more;
    await("items to be added")
        .pollInterval(Duration.ofMillis(5))
        .until(() -> shopping.isDone() || count.get() >= target);
    if (shopping.isDone()) {
      shopping.join(); // rethrows the worker's failure
    }
  }

  /** Adds items in a loop until the test ends. A failed attempt is not retried. */
  private int shop(int client, Random random) {
    int group = client % CARTS;
    int number = 0;
    while (!closing.get()) {
      Workers.think();
      int round = tries[group].getAndIncrement() / ITEMS_PER_CART;
      String cart = Paths.key("carts", "cart-" + group + "-" + round);
      String item = "item-" + client + "-" + number++;
      if (tryAddItem(cart, item, random)) {
        itemsOf(acknowledged, cart).add(item);
        count.incrementAndGet();
      }
    }
    return number;
  }

  /**
   * Performs one read-merge-write cycle. Returns false if a node was down, had no quorum, or
   * rejected the request because of overload. A newly started node may be overloaded on a busy
   * machine.
   */
  private boolean tryAddItem(String cart, String item, Random random) {
    String path = cart + "?" + SHORT_TIMEOUT;
    try {
      Reply found = cluster.client(random.nextInt(3)).trySend("GET", path, null);
      if (found.status() == 429 || found.status() == 503) {
        return false;
      }
      Set<String> items = new TreeSet<>(items(found));
      items.add(item);
      itemsOf(attempted, cart).add(item);
      byte[] body = String.join("\n", items).getBytes(StandardCharsets.UTF_8);
      String context = found.context();
      Reply written =
          cluster.client(random.nextInt(3)).trySend("PUT", path, body, "Aitta-Context", context);
      assertThat(written.status()).as("%s", written).isIn(204, 429, 503);
      return written.status() == 204;
    } catch (IOException e) {
      return false; // The node was killed, so the item may or may not have been added.
    }
  }

  private static Collection<String> items(Reply reply) {
    assertThat(reply.status()).as("%s", reply).isIn(200, 300, 404);
    if (reply.status() == 404) {
      return List.of();
    }
    List<String> versions = reply.status() == 200 ? List.of(reply.text()) : reply.siblingTexts();
    Set<String> merged = new TreeSet<>();
    versions.forEach(version -> version.lines().forEach(merged::add));
    return merged;
  }

  private static Set<String> itemsOf(Map<String, Set<String>> items, String cart) {
    return items.computeIfAbsent(cart, name -> ConcurrentHashMap.newKeySet());
  }
}
