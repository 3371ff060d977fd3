package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What has ended with its object stays ended, also once that is forgotten. */
@AcceptanceTest
class ObjectEndIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Twice as long as deletes are remembered here. */
  private static final Duration LONG = Duration.ofSeconds(8);

  /** Nodes that have just started, on a busy machine, take over 2 s for their first election. */
  private static final String PATIENT = "aitta.request.timeout = 30s";

  private final String bucket = Paths.fresh("ends");

  private String path(String name) {
    return Paths.key(bucket, name);
  }

  private static void awaitGone(TestClient client, String path) {
    await("the end of " + path).atMost(LIMIT).until(() -> client.get(path).status() == 404);
  }

  @Test
  @FaultyCluster(nodes = 3, config = PATIENT)
  void whatHasEndedNeverComesBackAndWhatBeginsAfterwardsStays(Faults faults) {
    TestCluster cluster = faults.cluster();
    TestClient client = cluster.client(0);

    String again = path("again"); // gets a time to live, is deleted, and begins anew
    client.put(again + "/map/apples?ttl=5s", "1").expect(204);
    client.delete(again).expect(204);
    cluster.client(1).put(again + "/map/apples", "2").expect(204);
    assertThat(client.get(again + "/map/apples").expect(200).header("Aitta-Expires")).isEmpty();

    String shared = path("shared"); // somebody adds while they get their time to live
    String basket = path("basket");
    addWhileTouched(cluster, shared, "/add?number=1");
    addWhileTouched(cluster, basket, "/map/eggs/add?number=1");

    String value = path("value"); // fields expire, then a value does
    client.put(value + "/map/apples?ttl=1s", "1").expect(204);
    String sum = path("sum"); // a number expires, and is added to again
    client.post(sum + "/map/eggs/add?number=100&ttl=1s", "").expect(200);
    awaitGone(client, value);
    awaitGone(client, sum);
    client.put(value + "?ttl=1s", "sold", "If-None-Match", "*").expect(204);
    assertThat(client.post(sum + "/map/eggs/add?number=1", "").expect(200).text()).isEqualTo("1");
    awaitGone(client, value);
    awaitGone(client, shared);
    awaitGone(client, basket);

    await("deletes to be forgotten")
        .during(LONG)
        .atMost(LIMIT)
        .untilAsserted(
            () -> {
              for (TestNode node : cluster.nodes()) {
                TestClient any = node.client();
                any.get(value).expect(404);
                any.get(value + "/map/apples").expect(404);
                any.get(shared).expect(404);
                any.get(basket).expect(404);
                assertThat(any.get(again + "/map/apples").expect(200).text()).isEqualTo("2");
                assertThat(any.get(sum + "/map/eggs").expect(200).text()).isEqualTo("1");
              }
            });
  }

  private static void addWhileTouched(TestCluster cluster, String object, String addition) {
    cluster.client(0).post(object + addition, "").expect(200);
    CompletableFuture<Reply> added =
        CompletableFuture.supplyAsync(() -> cluster.client(1).post(object + addition, ""));
    cluster.client(0).post(object + "/touch?ttl=2s", "").expect(204);
    added.join().expect(200);
  }

  @Test
  @FaultyCluster(nodes = 3, config = PATIENT)
  void anAdditionThatRacesATextIsDoneOrRefusedButNeverUnavailable(Faults faults) {
    TestCluster cluster = faults.cluster();
    for (int i = 0; i < 400; i++) {
      String number = path("raced" + i) + (i % 2 == 0 ? "" : "/map/eggs");
      String ttl = i % 4 < 2 ? "" : "&ttl=1h";
      CompletableFuture<Reply> added =
          CompletableFuture.supplyAsync(
              () -> cluster.client(1).post(number + "/add?number=1" + ttl, ""));
      cluster.client(0).put(number, "many").expect(204);
      assertThat(added.join().status()).as(number + ttl).isIn(200, 409);
    }
  }

  @Test
  @FaultyCluster(nodes = 3, config = PATIENT)
  void aFieldThatRacesAValueIsDoneOrRefusedButNeverUnavailable(Faults faults) {
    TestCluster cluster = faults.cluster();
    cluster.client(0).putJson("/v1/buckets/newest", "{\"conflicts\":\"latest\"}").expect(200);
    for (int i = 0; i < 400; i++) {
      String object = i % 4 < 2 ? path("swapped" + i) : "/v1/buckets/newest/keys/swapped" + i;
      boolean adds = i % 2 == 0;
      cluster.client(0).put(object + "/map/eggs?ttl=1h", "6").expect(204);
      CompletableFuture<Reply> field =
          CompletableFuture.supplyAsync(
              () ->
                  adds
                      ? cluster.client(1).post(object + "/map/milk/add?number=1&ttl=1m", "")
                      : cluster.client(1).put(object + "/map/milk?ttl=1m", "1"));
      cluster.client(0).put(object, "paid").expect(204);
      assertThat(field.join().status()).as(object).isIn(adds ? 200 : 204, 409);
    }
  }

  @Test
  @FaultyCluster(nodes = 3, config = PATIENT)
  void conditionsSeeTheFieldsOfAnObject(Faults faults) {
    TestClient client = faults.cluster().client(0);
    String cart = path("cart");
    client.put(cart + "/map/apples", "1").expect(204);
    client.put(cart, "sold", "If-None-Match", "*").expect(412);
    faults.cluster().client(1).delete(cart, "If-None-Match", "*").expect(412);
    client.put(cart, "sold", "If-Match", "*").expect(204);
    client.get(cart + "/map/apples").expect(404);
    client.delete(cart).expect(204);
    client.get(cart).expect(404);
  }

  @Test
  @FaultyCluster(nodes = 4, separate = true)
  void aDeleteByANodeThatReachesNoOwnerEndsTheFieldsThatItHasTaken(Faults faults) {
    TestCluster cluster = faults.cluster();
    TestNode alone = cluster.node(3);
    String[] carts = new String[12]; // this node owns some of them
    for (int i = 0; i < carts.length; i++) {
      carts[i] = path("cut" + i);
    }
    faults.network().cut(Set.of(0, 1, 2), Set.of(3));
    TestCluster.awaitUnreachable(alone, cluster.nodes().subList(0, 3));
    for (String cart : carts) {
      alone.client().put(cart + "/map/apples?w=one", "1").expect(204);
      alone.client().delete(cart + "?w=one").expect(204);
    }
    faults.network().heal();
    cluster.awaitHintsDelivered();
    await("deletes to be forgotten")
        .during(LONG)
        .atMost(LIMIT)
        .untilAsserted(
            () -> {
              for (String cart : carts) {
                cluster.client(0).get(cart + "/map/apples").expect(404);
                cluster.client(1).get(cart).expect(404);
              }
            });
  }
}
