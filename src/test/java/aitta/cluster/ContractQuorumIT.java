package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The contract of quorums: how many owners answer, and what happens where too few can. */
@AcceptanceTest
class ContractQuorumIT {
  private final String path = Paths.key("quorum", Paths.fresh("key"));

  @Test
  @FaultyCluster(nodes = 3)
  void numbersAndWordsNameAQuorum(Faults faults) {
    TestClient client = faults.node(1).client();
    Map.of("one", 1, "1", 1, "quorum", 2, "2", 2, "all", 3, "3", 3)
        .forEach((given, atLeast) -> expectAnswers(client, given, atLeast));
  }

  private void expectAnswers(TestClient client, String given, int atLeast) {
    for (String strict : new String[] {"", "&strict=true", "&strict=false"}) {
      Reply written = client.put(path + "?w=" + given + strict, "x").expect(204);
      assertThat(answered(written)).isBetween(atLeast, 3);
      // The write before may have reached one owner only: then found or not is both right.
      Reply read = client.get(path + "?r=" + given + strict);
      assertThat(read.status()).isIn(200, 404);
      assertThat(answered(read)).isBetween(atLeast, 3);
      assertThat(answered(client.delete(path + "?w=" + given + strict).expect(204)))
          .isBetween(atLeast, 3);
    }
  }

  private static int answered(Reply reply) {
    String[] parts = reply.need("Aitta-Quorum").split("/");
    assertThat(parts[1]).isEqualTo("3");
    return Integer.parseInt(parts[0]);
  }

  @Test
  @FaultyCluster(nodes = 3)
  void quorumThatTheLivingCannotMakeIsRefusedAndAnyOtherIsMet(Faults faults) {
    TestCluster cluster = faults.cluster();
    TestClient client = cluster.client(0);
    client.put(path + "?w=all", "first").expect(204);
    cluster.node(2).kill();
    String context = client.get(path).expect(200).context();
    client.put(path, "second", "Aitta-Context", context).expect(204);
    client.put(path + "?strict=true", "third").expect(204);
    assertThat(client.get(path + "?strict=true").expect(200).text()).isEqualTo("third");
    awaitQuorumNotMet(() -> client.get(path + "?r=all&strict=true"), 3, 2);
    awaitQuorumNotMet(() -> client.put(path + "?w=all&strict=true", "fourth"), 3, 2);
    // With three nodes nobody is left to stand in, and a hint beside one's own copy counts once.
    awaitQuorumNotMet(() -> client.put(path + "?w=all", "fifth"), 3, 2);

    cluster.node(1).kill();
    awaitQuorumNotMet(() -> client.get(path + "?strict=true"), 2, 1);
    awaitQuorumNotMet(() -> client.put(path + "?strict=true", "sixth"), 2, 1);
    awaitQuorumNotMet(() -> client.get(path), 2, 1);
    awaitQuorumNotMet(() -> client.put(path, "seventh"), 2, 1);
    client.put(path + "?w=one", "eighth").expect(204);
    Reply alone = client.get(path + "?r=one");
    assertThat(alone.status()).as("%s", alone).isIn(200, 300);

    cluster.node(1).startAndAwaitReady();
    cluster.node(2).startAndAwaitReady();
    cluster.awaitAllUp();
    for (TestNode node : cluster.nodes()) {
      await("a strict quorum of fit owners, as " + node.id() + " sees it")
          .atMost(TestCluster.HEAL_LIMIT)
          .untilAsserted(
              () -> {
                Reply read = node.client().get(path + "?strict=true");
                assertThat(read.status()).as("%s", read).isIn(200, 300);
                assertThat(read.status() == 200 ? read.text() : read.siblingTexts().toString())
                    .contains("eighth");
              });
    }
  }

  /** The killed node was the first owner of a third of the keys. */
  @Test
  @FaultyCluster(nodes = 3)
  void conditionalWritesAndTouchNeedOnlyAMajorityOfOwners(Faults faults) {
    TestCluster cluster = faults.cluster();
    String bucket = cluster.client(0).createStrongBucket("locks");
    String timeout = "?timeout=30s"; // a request may have to wait for an election
    List<String> keys =
        IntStream.range(0, 24).mapToObj(i -> Paths.key(bucket, "lock-" + i)).toList();
    Map<String, String> tags = new HashMap<>();
    for (String key : keys) {
      Reply taken = cluster.client(0).put(key + timeout, "0", "If-None-Match", "*");
      tags.put(key, taken.expect(204).etag());
    }
    TestNode dead = cluster.node(2);
    dead.kill();
    List<TestNode> living = cluster.nodes().subList(0, 2);
    living.forEach(node -> TestCluster.awaitUnreachable(node, List.of(dead)));
    for (TestNode node : living) {
      for (String key : keys) {
        TestClient client = node.client();
        String url = key + timeout;
        client.put(url, "x", "If-None-Match", "*").expectProblem(412, "precondition-failed");
        String tag = client.put(url, node.id(), "If-Match", tags.get(key)).expect(204).etag();
        client.put(url, "x", "If-Match", tags.get(key)).expectProblem(412, "precondition-failed");
        client.post(key + "/touch" + timeout + "&ttl=1h", "").expect(204);
        tags.put(key, client.get(url).expect(200).etag());
        assertThat(tags.get(key)).isNotEqualTo(tag);
      }
    }
    String free = Paths.key(bucket, "free") + timeout;
    List<Reply> racing =
        Work.inParallel(
            8, one -> cluster.client(one % 2).put(free, "" + one, "If-None-Match", "*"));
    assertThat(racing).extracting(Reply::status).containsOnlyOnce(204).containsOnly(204, 412);

    dead.startAndAwaitReady();
    cluster.awaitAllUp();
    for (String key : keys) {
      dead.client().put(key + timeout, "back", "If-Match", tags.get(key)).expect(204);
    }
  }

  /** A write may be given up before a slow disk has it: that owner is counted the next time. */
  private static void awaitQuorumNotMet(Supplier<Reply> request, int required, int received) {
    await()
        .untilAsserted(
            () -> {
              Reply reply = request.get().expectProblem(503, "quorum-not-met");
              assertThat(reply.json().path("required").asInt()).as("%s", reply).isEqualTo(required);
              assertThat(reply.json().path("received").asInt()).as("%s", reply).isEqualTo(received);
            });
  }

  @Test
  @FaultyCluster(nodes = 3)
  void frozenNodeHoldsUpNobodyWhoDoesNotNeedItAndTwoEndARequestByItsTimeout(Faults faults) {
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
      // A node that stood still a moment ago does not even try.
      await()
          .untilAsserted(
              () ->
                  client
                      .put(path + "?timeout=" + timeout, "x")
                      .expectProblem(503, "quorum-not-met"));
    }
    client.get(path).expectProblem(503, "quorum-not-met");
  }
}
