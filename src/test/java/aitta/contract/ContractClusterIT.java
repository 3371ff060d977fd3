package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the HTTP API that reports cluster status, the ring and key locations. */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class ContractClusterIT {
  private static final int RANGES = 16; // as configured for the shared cluster

  private final TestCluster cluster;
  private final TestClient client;

  ContractClusterIT(TestCluster cluster) {
    this.cluster = cluster;
    this.client = cluster.client(0);
  }

  @Test
  void reportShowsTheUsedAndFreeDiskSpaceOfAllNodes() {
    await("the first report of each node's disk")
        .untilAsserted(() ->
            assertThat(cluster.client(0).get("/v1/cluster").expect(200).json().path("nodes"))
                .hasSize(3)
                .allMatch(node -> node.path("usedBytes").asLong() > 0)
                .allMatch(node -> node.path("freeBytes").asLong() > 0));
  }

  @Test
  void everyNodeReportsTheStatusOfAllNodes() {
    cluster.awaitAllUp();
    for (TestNode asked : cluster.nodes()) {
      JsonNode report = asked.client().get("/v1/cluster").expect(200).json();
      assertThat(report.path("node").asText()).isEqualTo(asked.id());
      assertThat(report.path("replicas").asInt()).isEqualTo(3);
      assertThat(report.path("ranges").asInt()).isEqualTo(RANGES);
      assertThat(report.path("ringVersion").isIntegralNumber()).isTrue();
      assertThat(report.path("transfers").isArray()).isTrue();
      assertThat(report.path("nodes").findValuesAsText("id"))
          .containsExactlyInAnyOrder("n1", "n2", "n3");
      for (JsonNode node : report.path("nodes")) {
        TestNode described = cluster.node(node.path("id").asText().charAt(1) - '1');
        assertThat(node.path("status").asText()).isEqualTo("up");
        assertThat(node.path("address").asText()).contains(described.peerAddress());
        assertThat(node.path("http").asText()).isNotBlank();
        assertThat(node.path("zone").asText()).isEqualTo("default");
        assertThat(node.path("weight").asDouble()).isEqualTo(1.0);
        // With three nodes and three replicas, every node owns every range.
        assertThat(node.path("rangesOwned").asInt()).isEqualTo(RANGES);
        for (String count : List.of("keys", "bytes", "hintsHeld", "catchingUp")) {
          assertThat(node.path(count).isIntegralNumber()).as("%s of %s", count, node).isTrue();
        }
        assertThat(node.path("hintsFor").isObject()).isTrue();
        assertThat(node.path("diskFull").isBoolean()).isTrue();
        assertThat(node.path("diskFull").asBoolean()).isFalse();
        assertThat(node.path("setAside").asInt(-1)).isZero();
      }
    }
  }

  @Test
  void statusReportsKeyAndByteCountsPerNode() {
    for (int i = 0; i < 20; i++) {
      client.put(Paths.key("counted", Paths.fresh("key")), "x").expect(204);
    }
    await("counts of keys")
        .untilAsserted(() ->
            assertThat(client.get("/v1/cluster").expect(200).json().path("nodes"))
                .allSatisfy(node -> {
                  assertThat(node.path("keys").asLong()).isGreaterThanOrEqualTo(20);
                  assertThat(node.path("bytes").asLong()).isPositive();
                }));
  }

  @Test
  void ringCoversAllHashesAndIsTheSameEverywhere() {
    JsonNode ring = client.get("/v1/cluster/ring").expect(200).json();
    assertThat(ring.path("replicas").asInt()).isEqualTo(3);
    assertThat(ring.path("version").isIntegralNumber()).isTrue();
    assertThat(ring.path("ranges")).hasSize(RANGES);
    BigInteger next = BigInteger.ZERO;
    for (JsonNode range : ring.path("ranges")) {
      assertThat(range.path("from").asText()).matches("[0-9a-f]{32}");
      assertThat(hash(range.path("from"))).isEqualTo(next);
      assertThat(names(range.path("owners"))).containsExactlyInAnyOrder("n1", "n2", "n3");
      assertThat(range.path("pending")).isEmpty();
      assertThat(range.path("version").isIntegralNumber()).isTrue();
      next = hash(range.path("to")).add(BigInteger.ONE);
    }
    assertThat(next).isEqualTo(BigInteger.ONE.shiftLeft(128));
    for (TestNode node : cluster.nodes()) {
      assertThat(node.client().get("/v1/cluster/ring").expect(200).json()).isEqualTo(ring);
    }
  }

  @Test
  void everyNodeIsFirstInThePreferenceListOfSomeRange() {
    Set<String> firsts = new HashSet<>();
    for (JsonNode range : client.get("/v1/cluster/ring").expect(200).json().path("ranges")) {
      firsts.add(range.path("owners").get(0).asText());
    }
    assertThat(firsts).containsExactlyInAnyOrder("n1", "n2", "n3");
  }

  // The default display name would put a NUL byte from the keys into the test report.
  @ParameterizedTest(name = "{index}")
  @CsvSource({"plain, plain", "a%2Bb+c%26, 'a+b c&'", "%C3%A4, ä", "%00, '\u0000'"})
  void keyIsLocatedByTheHashOfItsBytes(String query, String key) throws Exception {
    byte[] name = key.getBytes(StandardCharsets.UTF_8);
    MessageDigest md5 = MessageDigest.getInstance("MD5");
    md5.update("located".getBytes(StandardCharsets.US_ASCII));
    md5.update((byte) 0);
    String expected = HexFormat.of().formatHex(md5.digest(name));
    JsonNode ring = client.get("/v1/cluster/ring").expect(200).json();
    for (TestNode node : cluster.nodes()) {
      JsonNode place =
          node.client().get("/v1/cluster/locate?bucket=located&key=" + query).expect(200).json();
      assertThat(place.path("hash").asText()).isEqualTo(expected);
      // With 16 ranges, the first hex digit of the hash is the range index.
      int index = Integer.parseInt(expected.substring(0, 1), 16);
      assertThat(place.path("range").asInt()).isEqualTo(index);
      assertThat(place.path("owners")).isEqualTo(ring.path("ranges").get(index).path("owners"));
      assertThat(place.path("standIns").isArray()).isTrue();
      assertThat(place.path("fallbackNodes")).isEqualTo(place.path("standIns"));
    }
  }

  @Test
  void metricsHistoryCanBeRequestedForAnotherNode() {
    String ofAnother = "/v1/cluster/metrics?node=n2&last=1";
    await().until(() -> client.get(ofAnother).expect(200).json().path("readings").size() == 1);
    client.get("/v1/cluster/metrics?node=n9").expectProblem(404, "not-found");
    client.get("/v1/cluster/metrics?last=0").expectProblem(400, "invalid-request");
  }

  @Test
  void locateRequiresAValidBucketAndKey() {
    client.get("/v1/cluster/locate?bucket=b").expectProblem(400, "invalid-request");
    client.get("/v1/cluster/locate?key=k").expectProblem(400, "invalid-request");
    client.get("/v1/cluster/locate?bucket=.b&key=k").expectProblem(400, "invalid-request");
    client.get("/v1/cluster/locate?bucket=b&key=").expectProblem(400, "invalid-request");
  }

  @Test
  void healthChecksSucceedOnEveryNode() {
    for (TestNode node : cluster.nodes()) {
      node.client().get("/health/live").expect(200);
      node.client().get("/health/ready").expect(200);
    }
  }

  private static List<String> names(JsonNode array) {
    List<String> names = new ArrayList<>();
    array.forEach(name -> names.add(name.asText()));
    return names;
  }

  private static BigInteger hash(JsonNode hex) {
    return new BigInteger(hex.asText(), 16);
  }
}
