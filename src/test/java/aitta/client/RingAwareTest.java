package aitta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how the client discovers the ring, routes requests to owners, and works without a ring. */
class RingAwareTest {
  private static final WriteOptions CONDITIONAL = WriteOptions.DEFAULT.ifMatch();

  private final MemoryCluster cluster = new MemoryCluster(5);
  private AittaClient client =
      TestClients.builder().node(cluster.node(0).url()).ringInterval(Duration.ofMillis(1)).build();

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private void awaitRingDiscovery() {
    cluster.createStrong("b");
    int known = cluster.requests("GET /v1/cluster/ring").size();
    await()
        .until(() -> {
          client.get(Key.of("b", "warm-up"));
          return cluster.requests("GET /v1/cluster/ring").size() > known;
        });
    await().until(() -> countMisdirected() == 0);
  }

  /**
   * Writes 20 keys and returns how many of the conditional writes did not go to the key's first
   * owner.
   */
  private int countMisdirected() {
    int wrong = 0;
    for (int i = 0; i < 20; i++) {
      Key key = Key.of("b", "key-" + i);
      int owner = cluster.firstOwner(key);
      int before = cluster.node(owner).requests().size();
      client.put(key, Value.text("x"));
      client.put(key, Value.text("x"), CONDITIONAL);
      boolean came =
          cluster.node(owner).requests().stream()
              .skip(before)
              .anyMatch(request -> request.headers().containsKey("if-match"));
      wrong += came ? 0 : 1;
    }
    return wrong;
  }

  @Test
  void clientSendsRequestsDirectlyToTheKeysReplicasOnceItKnowsTheHashRing() {
    awaitRingDiscovery();
    for (int i = 0; i < 50; i++) {
      client.get(Key.of("b", "k" + i));
    }
    for (int n = 0; n < 5; n++) {
      int node = n;
      assertThat(cluster.node(n).requests())
          .filteredOn(request -> request.path().matches(".*/k[0-9]+"))
          .allSatisfy(request -> {
            Key key = Key.of("b", request.path().substring(request.path().lastIndexOf('/') + 1));
            int distance = Math.floorMod(node - cluster.firstOwner(key), 5);
            assertThat(distance).as("of %s", key).isLessThan(3);
          })
          .isNotEmpty();
    }
  }

  @Test
  void clientSendsRequestsToTheNewReplicasAfterTheHashRingChanges() {
    awaitRingDiscovery();
    cluster.rotateRing();
    await().untilAsserted(() -> assertThat(countMisdirected()).isZero());
  }

  @Test
  void discoveryStartsAtTheFirstSeedAndMovesOnIfItIsUnavailable() {
    try (ScriptedNode first = ScriptedNode.answering(ScriptedNode.ScriptedResponse.of(503))) {
      client.close();
      client = TestClients.builder().node(first.url()).node(cluster.node(0).url()).build();
      awaitRingDiscovery();
      assertThat(first.requests()).anyMatch(request -> request.path().equals("/v1/cluster"));
    }
  }

  @Test
  void unchangedRingIsNotFetchedAgain() {
    awaitRingDiscovery();
    int known = cluster.requests("GET /v1/cluster/ring").size();
    int reports = cluster.requests("GET /v1/cluster ").size();
    for (int i = 0; i < 20; i++) {
      client.get(Key.of("b", "k" + i));
    }
    assertThat(cluster.requests("GET /v1/cluster/ring")).hasSize(known);
    assertThat(cluster.requests("GET /v1/cluster").size()).isGreaterThan(reports);
  }

  @Test
  void clientFailsOverToOtherNodesWhenTheReplicasOfAKeyAreDown() {
    awaitRingDiscovery();
    cluster.node(1).close();
    cluster.node(2).close();
    cluster.node(3).close();
    for (int i = 0; i < 30; i++) {
      Key key = Key.of("b", "k" + i);
      client.put(key, Value.text("v" + i));
      assertThat(client.get(key).single()).contains(Value.text("v" + i));
      client.put(key, Value.text("c"), CONDITIONAL);
    }
  }

  @Test
  void clientReturnsToItsSeedAfterAllNodesHaveChangedTheirAddresses() {
    for (ScriptedNode current : List.of(cluster.node(1), cluster.node(2))) {
      cluster.advertise(i -> current.address());
      await()
          .until(() -> {
            client.put(Key.of("b", "k"), Value.text("x"));
            return current.lines().stream().anyMatch(line -> line.startsWith("PUT"));
          });
      current.close();
    }
  }

  @Test
  void clientWorksEvenIfItCannotFetchTheRing() {
    cluster.intercept(request ->
        request.path().startsWith("/v1/cluster")
            ? ScriptedResponse.problem(403, "forbidden")
            : null);
    for (int i = 0; i < 10; i++) {
      client.put(Key.of("b", "k" + i), Value.text("x"));
    }
    assertThat(cluster.node(0).requests())
        .filteredOn(request -> request.method().equals("PUT"))
        .hasSize(10);
    cluster.intercept(request ->
        request.path().startsWith("/v1/cluster")
            ? ScriptedResponse.json(200, "{\"nodes\":7}")
            : null);
    for (int i = 0; i < 10; i++) {
      client.put(Key.of("b", "k" + i), Value.text("x"));
    }
  }

  @Test
  void clientContactsOnlyTheConfiguredNodeIfRingAwareRoutingIsDisabled() {
    AittaClient plain = TestClients.builder().node(cluster.node(0).url()).followRing(false).build();
    for (int i = 0; i < 10; i++) {
      plain.put(Key.of("b", "k" + i), Value.text("x"));
    }
    plain.close();
    assertThat(cluster.requests("GET /v1/cluster")).isEmpty();
    assertThat(cluster.node(0).requests()).hasSize(10);
  }

  @Test
  void requestsBeyondTheInFlightLimitWaitInABoundedQueue() throws InterruptedException {
    CountDownLatch hold = new CountDownLatch(1);
    List<Integer> most = new ArrayList<>();
    int[] now = {0};
    cluster.intercept(request -> {
      synchronized (now) {
        most.add(++now[0]);
      }
      try {
        hold.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      synchronized (now) {
        now[0]--;
      }
      return null;
    });
    client =
        TestClients.builder()
            .node(cluster.node(0).url())
            .followRing(false)
            .maxInFlight(4)
            .maxWaiting(20)
            .build();
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      calls.add(client.async().put(Key.of("b", "k" + i), Value.text("x")).toCompletableFuture());
    }
    assertThat(calls.stream().filter(CompletableFuture::isCompletedExceptionally)).hasSize(6);
    await().until(() -> cluster.requests("PUT").size() == 4);
    hold.countDown();
    await().until(() -> calls.stream().allMatch(CompletableFuture::isDone));
    assertThat(calls.stream().filter(CompletableFuture::isCompletedExceptionally)).hasSize(6);
    assertThat(most).hasSize(24).allMatch(count -> count <= 4);
  }

  /** The other cluster ignores the id in requests, as release 1.1.0 does. */
  @Test
  void clientBehindATunnelSendsNoCallToAddressesThatLeadElsewhere() {
    try (MemoryCluster other = new MemoryCluster(1);
        ScriptedNode program = ScriptedNode.answering(ScriptedResponse.of(404));
        ScriptedNode broken = ScriptedNode.answering(ScriptedResponse.DISCONNECT)) {
      List<ScriptedNode> strangers = List.of(other.node(0), program, broken);
      cluster.advertise(i -> strangers.get(i % 3).address());
      await()
          .until(() -> {
            client.put(Key.of("b", "k"), Value.text("x"));
            return strangers.stream().allMatch(node -> node.requests().size() > 2);
          });
      strangers.forEach(node -> assertThat(node.lines()).containsOnly("GET /v1/cluster/ring"));
    }
  }

  @Test
  void clientFailsOverWhenAnotherClusterTakesOverAnAddress() {
    awaitRingDiscovery();
    String id = client.cluster().ring().id();
    Key key = Key.of("b", "key-0");
    ScriptedNode reused = cluster.node(cluster.firstOwner(key));
    reused.script(request ->
        id.equals(request.header("Aitta-Cluster"))
            ? ScriptedResponse.problem(421, "wrong-cluster")
            : ScriptedResponse.of(204));
    client.put(key, Value.text("ours"), CONDITIONAL);
    assertThat(client.get(key).single()).contains(Value.text("ours"));
  }
}
