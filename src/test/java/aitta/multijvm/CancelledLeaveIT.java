package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cli.CommandLineRun;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.RingChecks;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the forecast and the cancellation of a leave with data in both engines. */
@AcceptanceTest
@Tag("endurance")
class CancelledLeaveIT {
  private static final Set<String> ALL = Set.of("n1", "n2", "n3", "n4");
  private static final String N4 = "/v1/cluster/nodes/n4";
  private static final int KEYS = 64;
  private static final int VALUE_BYTES = 32 << 10;

  @Test
  void leaveThatDoesNotFitOnOneDiskIsRefusedAndItsCancellationDropsTheCopies() throws IOException {
    try (TestCluster cluster = TestCluster.of("cancelled-leave", 4).start()) {
      TestClient client = cluster.client(1);
      List<String> buckets = List.of("eventual", client.createStrongBucket("strong"));
      String value = "v".repeat(VALUE_BYTES);
      for (int i = 0; i < 2 * KEYS; i++) {
        client.putWithoutSiblings(Paths.key(buckets.get(i % 2), "k" + i), value);
      }
      await()
          .until(() ->
              sizes(client).stream().mapToLong(Long::longValue).sum() / VALUE_BYTES
                  == 3 * 2 * KEYS);
      List<Long> before = sizes(client);
      JsonNode plan = client.post(N4 + "/leave?dry-run=true", "").expect(200).json();
      assertThat(plan.path("bytesToCopy").asLong()).isEqualTo(before.get(3));

      Path config = cluster.home().resolve("nodes.conf");
      String usual = Files.readString(config);
      Files.writeString(config, usual + "aitta.storage.disk-reserve = 1TiB");
      restart(cluster.node(0));
      Files.writeString(config, usual);
      await().until(() -> client.get("/v1/cluster").text().contains("disk-full"));
      assertThat(client.post(N4 + "/leave", "").expect(409).text()).contains("do not fit on n1");
      CommandLineRun aitta = new CommandLineRun(cluster.node(1).url());
      assertThat(aitta.run("leave n4 --force --no-wait")).as(aitta.err()).isZero();
      assertThat(aitta.err()).contains("do not fit on n1");
      await().until(() -> client.get("/v1/cluster").text().contains("does-not-fit"));
      await().until(() -> sizes(client).get(1) > before.get(1));

      for (int i = 0; i < 10; i++) {
        cluster.client(i % 4).post(N4 + "/cancel-leave", "").expect(202);
        cluster.client(i % 4).post(N4 + "/leave?force=true", "").expect(202);
      }
      assertThat(aitta.run("leave n4 --cancel")).as(aitta.err()).isZero();
      restart(cluster.node(3));
      RingChecks.awaitAtTarget(cluster.node(1), ALL);
      await().untilAsserted(() -> assertThat(sizes(client)).isEqualTo(before));
      for (int i = 0; i < 2 * KEYS; i++) {
        assertThat(client.get(Paths.key(buckets.get(i % 2), "k" + i)).expect(200).text())
            .isEqualTo(value);
      }
    }
  }

  private static void restart(TestNode node) {
    node.kill();
    node.startAndAwaitReady();
  }

  private static List<Long> sizes(TestClient client) {
    return client.get("/v1/cluster").json().path("nodes").findValues("bytes").stream()
        .map(JsonNode::asLong)
        .toList();
  }
}
