package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.client.AittaClient;
import aitta.client.Value;
import aitta.core.model.Key;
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
import org.junit.jupiter.api.Test;

/**
 * The shopping cart of the paper (Dynamo, section 4.4): clients read, merge what they find, add an
 * item and write back what they have, while nodes die under them and are restarted. No "add to
 * cart" is forgotten, and who uses the Java client does not notice.
 */
@AcceptanceTest
class CartIT {
  private static final int CLIENTS = 8;
  private static final int CARTS = 2;

  /**
   * Then the clients take the next cart: the cost of an item must not grow with the test's time.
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
  void noAcknowledgedItemIsMissingAndNoneIsInventedWhileNodesGoInTurn(Faults faults) {
    cluster = faults.cluster();
    Random random = faults.random();
    long[] seeds = random.longs(CLIENTS).toArray();
    TestNode killed = cluster.node(random.nextInt(3));
    JsonNode ring = ring();
    try (AittaClient patient =
            AittaClient.builder().node(killed.url()).deadline(Duration.ofSeconds(30)).build();
        Work.Running<Integer> calling = Work.start(2, caller -> call(patient, caller));
        Work.Running<Integer> shopping =
            Work.start(CLIENTS, client -> shop(client, new Random(seeds[client])))) {
      // Moments are counted in items, not seconds: a slow machine sees the same story.
      awaitItems(shopping, 10 + random.nextInt(40));
      killed.kill();
      awaitItems(shopping, 10 + random.nextInt(40));
      killed.startAndAwaitReady();
      cluster.awaitAllUp(); // one at a time

      TestNode restarted = cluster.node((cluster.nodes().indexOf(killed) + 1) % 3);
      assertThat(restarted.term()).as("exit code of %s after SIGTERM", restarted.id()).isZero();
      restarted.startAndAwaitReady();
      awaitItems(shopping, 10);
      closing.set(true);
      shopping.join();
      calling.join();
    }
    assertThat(ring()).as("a restart is not a leave").isEqualTo(ring);
    System.out.println("items acknowledged: " + count);
    for (String cart : attempted.keySet()) {
      for (TestNode node : cluster.nodes()) {
        Collection<String> items = items(RingChecks.answer(node, cart + "?r=quorum&timeout=30s"));
        assertThat(items)
            .as("%s at %s", cart, node.id())
            .containsAll(named(acknowledged, cart))
            .isSubsetOf(attempted.get(cart));
      }
    }
  }

  private JsonNode ring() {
    return cluster.client(0).get("/v1/cluster/ring").expect(200).json();
  }

  /** Calls of which none may fail. */
  private int call(AittaClient client, int caller) {
    int number = 0;
    for (; !closing.get(); number++) {
      Work.think();
      Key key = Key.of("work", caller + "-" + number % 50);
      Value value = Value.text("" + number);
      client.put(key, value);
      assertThat(client.get(key).values()).contains(value);
    }
    return number;
  }

  private void awaitItems(Work.Running<Integer> shopping, int more) {
    int target = count.get() + more;
    await("items to be added")
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(5))
        .until(() -> shopping.isDone() || count.get() >= target);
    if (shopping.isDone()) {
      shopping.join(); // tells why
    }
  }

  /** Adds one item after the other until told to stop; tries each just once. */
  private int shop(int client, Random random) {
    int group = client % CARTS;
    int number = 0;
    while (!closing.get()) {
      Work.think();
      int round = tries[group].getAndIncrement() / ITEMS_PER_CART;
      String cart = Paths.key("carts", "cart-" + group + "-" + round);
      String item = "item-" + client + "-" + number++;
      if (isAdded(cart, item, random)) {
        named(acknowledged, cart).add(item);
        count.incrementAndGet();
      }
    }
    return number;
  }

  /**
   * One round of read, merge, write; false where a node on the way was dead, had no quorum, or
   * refused what had waited too long, as one does that has just started on a busy machine.
   */
  private boolean isAdded(String cart, String item, Random random) {
    try {
      Reply found = cluster.client(random.nextInt(3)).trySend("GET", cart, null);
      if (found.status() == 429 || found.status() == 503) {
        return false;
      }
      Set<String> items = new TreeSet<>(items(found));
      items.add(item);
      named(attempted, cart).add(item);
      byte[] body = String.join("\n", items).getBytes(StandardCharsets.UTF_8);
      String context = found.context();
      Reply written =
          cluster.client(random.nextInt(3)).trySend("PUT", cart, body, "Aitta-Context", context);
      assertThat(written.status()).as("%s", written).isIn(204, 429, 503);
      return written.status() == 204;
    } catch (IOException e) {
      return false; // the node was killed; whether the item got in is open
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

  private static Set<String> named(Map<String, Set<String>> items, String cart) {
    return items.computeIfAbsent(cart, name -> ConcurrentHashMap.newKeySet());
  }
}
