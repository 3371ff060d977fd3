package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests read and write quorums over HTTP: how many replicas must respond, and how a request fails
 * if too few are available.
 */
@AcceptanceTest
class ContractQuorumIT {
  private final String path = Paths.key("quorum", Paths.fresh("key"));
  private final String impatient = path + "?" + SHORT_TIMEOUT;

  @Test
  @ExtendWith(SharedCluster.class)
  void quorumCanBeGivenAsANumberOrAsOneQuorumOrAll(TestCluster cluster) {
    TestClient client = cluster.client(1);
    Map.of("one", 1, "1", 1, "quorum", 2, "2", 2, "all", 3, "3", 3)
        .forEach((given, atLeast) -> expectResponseCount(client, given, atLeast));
  }

  private void expectResponseCount(TestClient client, String given, int atLeast) {
    for (String strict : new String[] {"", "&strict=true", "&strict=false"}) {
      Reply written = client.put(path + "?w=" + given + strict, "x").expect(204);
      assertThat(responseCount(written)).isBetween(atLeast, 3);
      // The previous write may have reached only one owner, so both 200 and 404 are correct.
      Reply read = client.get(path + "?r=" + given + strict);
      assertThat(read.status()).isIn(200, 404);
      assertThat(responseCount(read)).isBetween(atLeast, 3);
      assertThat(responseCount(client.delete(path + "?w=" + given + strict).expect(204)))
          .isBetween(atLeast, 3);
    }
  }

  private static int responseCount(Reply reply) {
    String[] parts = reply.requireHeader("Aitta-Quorum").split("/");
    assertThat(parts[1]).isEqualTo("3");
    return Integer.parseInt(parts[0]);
  }

  @Test
  @Tag("extended")
  @FaultyCluster(nodes = 3)
  void requestSucceedsOnlyIfEnoughLiveNodesRemainForItsQuorum(Faults faults) {
    TestCluster cluster = faults.cluster();
    TestClient client = cluster.client(0);
    client.put(path + "?w=all", "first").expect(204);
    cluster.node(2).kill();
    String context = client.get(path).expect(200).context();
    client.put(path, "second", "Aitta-Context", context).expect(204);
    client.put(path + "?strict=true", "third").expect(204);
    assertThat(client.get(path + "?strict=true").expect(200).text()).isEqualTo("third");
    awaitQuorumNotMet(() -> client.get(impatient + "&r=all&strict=true"), 3, 2);
    awaitQuorumNotMet(() -> client.put(impatient + "&w=all&strict=true", "fourth"), 3, 2);
    // With three nodes there is no spare fallback node, and an owner that also stores a hint counts
    // only once.
    awaitQuorumNotMet(() -> client.put(impatient + "&w=all", "fifth"), 3, 2);

    cluster.node(1).kill();
    awaitQuorumNotMet(() -> client.get(impatient + "&strict=true"), 2, 1);
    awaitQuorumNotMet(() -> client.put(impatient + "&strict=true", "sixth"), 2, 1);
    awaitQuorumNotMet(() -> client.get(impatient), 2, 1);
    awaitQuorumNotMet(() -> client.put(impatient, "seventh"), 2, 1);
    client.put(path + "?w=one", "eighth").expect(204);
    Reply singleReplicaRead = client.get(path + "?r=one");
    assertThat(singleReplicaRead.status()).as("%s", singleReplicaRead).isIn(200, 300);

    cluster.node(1).startAndAwaitReady();
    cluster.node(2).startAndAwaitReady();
    cluster.awaitAllUp();
    for (TestNode node : cluster.nodes()) {
      await("a strict quorum of caught-up owners, as " + node.id() + " sees it")
          .untilAsserted(() -> {
            Reply read = node.client().get(impatient + "&strict=true");
            assertThat(read.status()).as("%s", read).isIn(200, 300);
            assertThat(read.status() == 200 ? read.text() : read.siblingTexts().toString())
                .contains("eighth");
          });
    }
  }

  /**
   * Retries the request until it fails with the expected quorum counts. A write can fail before a
   * slow owner has acknowledged it, so an attempt may report a lower count.
   */
  private static void awaitQuorumNotMet(Supplier<Reply> request, int required, int received) {
    await()
        .untilAsserted(() -> {
          Reply reply = request.get().expectProblem(503, "quorum-not-met");
          assertThat(reply.json().path("required").asInt()).as("%s", reply).isEqualTo(required);
          assertThat(reply.json().path("received").asInt()).as("%s", reply).isEqualTo(received);
        });
  }

  @Test
  @Tag("extended")
  @FaultyCluster(nodes = 3)
  void requestsSucceedWithOnePausedNodeAndTimeOutWithTwo(Faults faults) {
    TestCluster cluster = faults.cluster();
    cluster.node(2).pause();
    for (int i = 0; i < 40; i++) {
      TestClient client = cluster.client(i % 2);
      String key = Paths.key("quorum", Paths.fresh("frozen"));
      client.put(key, "" + i).expect(204);
      assertThat(cluster.client((i + 1) % 2).get(key).expect(200).text()).isEqualTo("" + i);
    }
    cluster.node(1).pause();
    TestClient client = cluster.client(0);
    for (String timeout : new String[] {"1ms", "250ms", "1s"}) {
      client.get(path + "?timeout=" + timeout).expectProblem(503, "quorum-not-met");
      // A node that has just been stalled itself rejects writes without attempting them, so the
      // test retries.
      await()
          .untilAsserted(() ->
              client.put(path + "?timeout=" + timeout, "x").expectProblem(503, "quorum-not-met"));
    }
    client.get(impatient).expectProblem(503, "quorum-not-met");
  }
}
