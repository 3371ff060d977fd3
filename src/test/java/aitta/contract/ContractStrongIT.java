package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.ShellBlock;
import aitta.client.AittaClient;
import aitta.client.Examples;
import aitta.client.Value;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.PastedBlock;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the HTTP API for strong buckets, with requests going to different nodes. */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class ContractStrongIT {
  private static final String STRONG = "{\"consistency\":\"strong\"}";

  private final TestCluster cluster;
  private final TestClient client;
  private final TestClient other;
  private final String bucket = Paths.fresh("strong");
  private final String key = Paths.key(bucket, "k");

  ContractStrongIT(TestCluster cluster) {
    this.cluster = cluster;
    this.client = cluster.client(0);
    this.other = cluster.client(1);
  }

  @BeforeEach
  void makeStrong() {
    assertThat(
            client
                .putJson(Paths.bucket(bucket), STRONG)
                .expect(200)
                .json()
                .path("consistency")
                .asText())
        .isEqualTo("strong");
    assertThat(client.get("/v1/cluster/leaders").expect(200).json().get("ranges"))
        .as("every range has a Raft log before the bucket's first request")
        .hasSize(16);
  }

  @Test
  void everyNodeReadsWhatAnyNodeHasJustWritten() {
    for (int i = 0; i < 10; i++) {
      cluster.client(i % 3).put(key, "v" + i).expect(204);
      assertThat(cluster.client((i + 1) % 3).get(key).expect(200).text()).isEqualTo("v" + i);
    }
    client.delete(key).expect(204);
    other.get(key).expect(404);
  }

  @Test
  void concurrentIncrementsEachReturnADistinctValue() {
    Set<String> sums = ConcurrentHashMap.newKeySet();
    int increments = 120;
    IntStream.range(0, increments)
        .parallel()
        .forEach(i ->
            sums.add(cluster.client(i % 3).post(key + "/add?number=1", "").expect(200).text()));
    assertThat(sums).hasSize(increments).contains("1", "" + increments);
  }

  @Test
  void retryWithTheSameIdempotencyKeyReturnsTheOriginalResponse() {
    String add = key + "/add?number=2";
    for (int i = 0; i < 6; i++) {
      Reply sum = cluster.client(i % 3).post(add, "", "Idempotency-Key", "a").expect(200);
      assertThat(sum.text()).isEqualTo("2");
    }
    client.delete(key, "Idempotency-Key", "b").expect(204);
    other.put(key, "new", "If-None-Match", "*", "Idempotency-Key", "c").expect(204);
    client.delete(key, "Idempotency-Key", "b").expect(204);
    client.put(key, "new", "If-None-Match", "*", "Idempotency-Key", "c").expect(204);
    assertThat(client.get(key).expect(200).text()).isEqualTo("new");
  }

  @Test
  void writeWithStaleOrEmptyContextFailsOnAnExistingKey() {
    String context = client.put(key, "one").expect(204).context();
    other.put(key, "two").expect(204);
    client.put(key, "three", "Aitta-Context", context).expect(412);
    client.put(key, "three", "Aitta-Context", "none").expect(412);
    client.put(key, "three", "If-None-Match", "*").expect(412);
    assertThat(client.get(key).expect(200).text()).isEqualTo("two");
  }

  @Test
  void deletingAnObjectDeletesAllItsFields() {
    client.put(key + "/map/rye", "12").expect(204);
    other.put(key, "value", "If-None-Match", "*").expect(412);
    client.delete(key).expect(204);
    other.put(key + "/map/oats", "9").expect(204);
    assertThat(client.get(key + "/map").expect(200).json().path("fields").findValuesAsText("field"))
        .isEqualTo(List.of("oats"));
  }

  @Test
  void ttlAndCausalContextApplyToTheWholeMap() {
    client.put(key + "/map/rye?ttl=1h", "12").expect(204);
    Reply shown = other.get(key).expect(200);
    assertThat(shown.json().path("expires").asText()).isNotEmpty();
    client.put(key + "/map/oats", "9").expect(204);
    client.put(key, "value", "Aitta-Context", shown.context()).expect(412);
    assertThat(other.post(key + "/touch?ttl=1s", "").status()).isEqualTo(204);
    await().until(() -> client.get(key).status() == 404);
    other.post(key + "/touch?ttl=1s", "").expect(404);
    client.put(key + "/map/rye", "12").expect(204);
    client.put(key, "value", "Aitta-Context", other.get(key).expect(200).context()).expect(204);
  }

  @Test
  void explainReportsTheValueOnEveryOwner() {
    client.put(key, "sack").expect(204);
    await()
        .until(
            () -> other.get(key + "?explain=true").expect(200).json().findValuesAsText("size"),
            sizes -> sizes.equals(List.of("4", "4", "4")));
  }

  @Test
  void listingsReflectEveryAcknowledgedWrite() {
    for (int i = 0; i < 30; i++) {
      String name = "k" + i;
      cluster.client(i % 3).put(Paths.key(bucket, name), "v").expect(204);
      assertThat(listed(i + 1)).containsExactly(name);
      cluster.client(i % 3).delete(Paths.key(bucket, name)).expect(204);
      assertThat(listed(i + 2)).isEmpty();
    }
  }

  private List<String> listed(int node) {
    List<String> keys = new ArrayList<>();
    cluster
        .client(node % 3)
        .get(Paths.bucket(bucket) + "/keys")
        .expect(200)
        .json()
        .path("keys")
        .forEach(key -> keys.add(key.asText()));
    return keys;
  }

  @Test
  void consistencyCanChangeOnlyWhileTheBucketIsEmpty() {
    client.put(key, "here").expect(204);
    client.delete(Paths.bucket(bucket)).expectProblem(409, "bucket-not-empty");
    client.delete(key).expect(204);
    client.delete(Paths.bucket(bucket)).expect(204);
    assertThat(other.get(Paths.bucket(bucket)).json().path("consistency").asText())
        .isEqualTo("eventual");

    client.put(key + "?w=all", "here").expect(204);
    // The value survives as a sibling of the tombstone.
    client.delete(key + "?w=all", "Aitta-Context", "none").expect(204);
    client
        .put(
            Paths.bucket(bucket),
            "{\"consistency\":\"strong\"}",
            "Content-Type",
            "application/json")
        .expectProblem(409, "bucket-not-empty");
  }

  @Test
  void atomicBatchChangesAllKeysOrNone() {
    String put = "{\"op\":\"put\",\"bucket\":\"" + bucket + "\",\"key\":\"{hall}row-7\",";
    String add = "{\"op\":\"add\",\"bucket\":\"" + bucket + "\",\"key\":\"{hall}sold\",";
    String book =
        "{\"operations\":[%s\"number\":\"1\"},%s\"value\":\"YQ==\",\"ifNoneMatch\":\"*\"}]}"
            .formatted(add, put);
    String[] json = {"Content-Type", "application/json"};
    client.post("/v1/batch?atomic=true", book, json).expect(200);
    Reply second = other.post("/v1/batch?atomic=true", book, json);
    assertThat(second.expectProblem(412, "precondition-failed").json().path("operation").asInt())
        .isEqualTo(1);
    assertThat(client.get(Paths.key(bucket, "{hall}sold")).expect(200).text()).isEqualTo("1");
    other
        .post("/v1/batch?atomic=true", book.replace("{hall}sold", "{yard}sold"), json)
        .expectProblem(400, "invalid-request");
  }

  @Test
  void seatBookingExampleNeverSellsASeatTwice() {
    Examples examples = new Examples();
    Key sold = Key.of(bucket, "{hall}sold");
    AtomicInteger booked = new AtomicInteger();
    try (AittaClient guests = TestClients.of(cluster.node(0).url(), cluster.node(1).url())) {
      IntStream.range(0, 60)
          .parallel()
          .forEach(i -> {
            Key seat = Key.of(bucket, "{hall}row-" + i / 3);
            booked.addAndGet(examples.book(guests, seat, sold, "guest " + i) ? 1 : 0);
          });
      assertThat(booked).hasValue(20);
      assertThat(guests.get(sold).single().map(Value::asText)).contains("20");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/buckets/locks", "/buckets/stock", "atomic=true"})
  @Tag("external")
  void shellExamplePrintsTheDocumentedOutput(String marker) throws Exception {
    ShellBlock block =
        ShellBlock.of(Path.of("src/site/markdown/http-api.md")).stream()
            .filter(one -> one.commands().contains(marker))
            .findFirst()
            .orElseThrow();
    String commands =
        block
            .commands()
            .replace("http://127.0.0.1:8080", cluster.node(0).url())
            .replace("http://127.0.0.1:8081", cluster.node(1).url())
            .replace("/buckets/", "/buckets/" + bucket + "-")
            .replace("\"seats\"", '"' + bucket + '"');
    PastedBlock pasted =
        PastedBlock.start(PastedBlock.Shell.BASH, cluster.home(), Map.of(), commands);
    assertThat(pasted.await()).as("%s", pasted).isZero();
    assertThat(pasted.output()).as("%s", pasted).isEqualTo(block.expectedOutput().strip());
  }
}
