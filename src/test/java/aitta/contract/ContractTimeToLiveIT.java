package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the HTTP API for objects with a time to live (TTL). */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class ContractTimeToLiveIT {
  private final TestCluster cluster;
  private final TestClient client;
  private final String bucket = Paths.fresh("ttl");
  private final String path = Paths.key(bucket, "k");

  ContractTimeToLiveIT(TestCluster cluster) {
    this.cluster = cluster;
    this.client = cluster.client(0);
  }

  @Test
  void expiresHeaderIsWriteTimePlusTtl() {
    Instant before = Instant.now();
    client.put(path + "?ttl=1h", "x").expect(204);
    assertExpires(before, Duration.ofHours(1));
    client.put(path + "?ttl=3650d", "x").expect(204);
    assertExpires(before, Duration.ofDays(3650));
    client.put(path, "for ever").expect(204);
    assertThat(client.get(path).expect(200).header("Aitta-Expires")).isEmpty();
  }

  @Test
  void expiredVersionReadsAsDeletedEverywhere() {
    client.put(path + "?ttl=1s", "short").expect(204);
    for (TestNode node : cluster.nodes()) {
      awaitGone(node);
      assertThat(node.client().get(path).expectProblem(404, "not-found").context()).isNotBlank();
      node.client().get(path + "?r=one").expect(404);
    }
    client.put(path, "again").expect(204);
    assertThat(cluster.client(1).get(path).expect(200).text()).isEqualTo("again");
  }

  @Test
  void overwriteWithoutTtlCancelsTheExpiry() {
    client.put(path + "?ttl=1s", "short").expect(204);
    client.put(path, "long").expect(204);
    String other = Paths.key(bucket, "witness");
    client.put(other + "?ttl=1s", "short").expect(204);
    // Once a key written later with the same TTL has expired, the first TTL has also elapsed.
    await().until(() -> client.get(other).status() == 404);
    for (TestNode node : cluster.nodes()) {
      assertThat(node.client().get(path).expect(200).text()).isEqualTo("long");
    }
  }

  @Test
  void bucketTtlAppliesToWritesWithoutTheirOwn() {
    String properties = Paths.bucket(bucket);
    client.putJson(properties, "{\"ttl\":\"2h\"}").expect(200);
    for (TestNode node : cluster.nodes()) {
      await("properties at " + node.id())
          .until(() -> node.client().get(properties).json().path("ttl").asText().equals("2h"));
    }
    Instant before = Instant.now();
    cluster.client(1).put(path, "x").expect(204);
    assertExpires(before, Duration.ofHours(2));
    cluster.client(2).put(path + "?ttl=5m", "x").expect(204);
    assertExpires(before, Duration.ofMinutes(5));
  }

  @Test
  void siblingExpiresWithoutAffectingOtherSiblings() {
    client.put(path, "stays", "Aitta-Context", "none").expect(204);
    Instant before = Instant.now();
    cluster.client(1).put(path + "?ttl=1h", "goes later", "Aitta-Context", "none").expect(204);
    Reply both = client.get(path).expect(300);
    assertThat(both.json().path("siblings").findValuesAsText("expires"))
        .singleElement()
        .satisfies(
            text -> assertThat(Instant.parse(text)).isAfter(before.plus(Duration.ofMinutes(59))));
    cluster.client(1).put(path + "?ttl=1s", "goes", "Aitta-Context", "none").expect(204);
    // An expired version reads as a tombstone, which may be listed as a sibling of the live
    // versions.
    await()
        .untilAsserted(() ->
            assertThat(client.get(path).siblingTexts())
                .isIn(List.of("goes later", "stays"), List.of("<deleted>", "goes later", "stays")));
  }

  private void assertExpires(Instant before, Duration ttl) {
    String text = client.get(path).expect(200).requireHeader("Aitta-Expires");
    Instant expires = ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
    assertThat(expires)
        .isBetween(
            before.plus(ttl).minus(Duration.ofSeconds(2)),
            Instant.now().plus(ttl).plus(Duration.ofSeconds(5)));
  }

  private void awaitGone(TestNode node) {
    await("expiry at " + node.id())
        .pollInterval(Duration.ofMillis(100))
        .until(() -> node.client().get(path).status() == 404);
  }
}
