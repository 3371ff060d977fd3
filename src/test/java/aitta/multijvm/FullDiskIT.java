package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.NodeContents;
import aitta.cluster.Paths;
import aitta.cluster.StallableDisk;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that a node with a full disk stores no new writes, but continues to coordinate requests
 * and serve reads.
 */
@AcceptanceTest
class FullDiskIT {
  private static final int KEYS = 40;
  private static final long RESERVE = 160L << 20;

  private final String bucket = Paths.fresh("full-disk");
  private final String strong = Paths.fresh("full-disk-strong");

  @Test
  @Tag("external")
  // The node frees space when its disk is full, so the cluster must hold no garbage of other tests.
  @FaultyCluster(
      nodes = 4,
      separate = true,
      config = "aitta.storage.disk-reserve = " + RESERVE + "B")
  void nodeWithAFullDiskKeepsCoordinatingAndCatchesUpOnceSpaceIsFreed(Faults faults) {
    StallableDisk disk = faults.disk();
    TestCluster cluster = faults.cluster();
    TestNode full = cluster.node(3);
    writeAll(cluster, "before", "w=all");
    cluster
        .client(0)
        .put(
            Paths.bucket(strong),
            "{\"consistency\":\"strong\"}",
            "Content-Type",
            "application/json")
        .expect(200);

    disk.fill(RESERVE / 2);
    awaitDiskFull(cluster, true);
    // The writes go through every node, including the one whose disk is full.
    writeAll(cluster, "meanwhile", "w=quorum");
    for (TestNode node : cluster.nodes()) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(node.client().get(path(i)).expect(200).text()).isEqualTo("meanwhile");
      }
    }
    writeStrongly(cluster); // Other owners take over as Raft leaders.
    int ownedKey = 0;
    while (!NodeContents.owners(full, bucket, "k" + ownedKey).contains(full.id())) {
      ownedKey++;
    }
    String context = full.client().get(path(ownedKey)).expect(200).context();
    full.client()
        .put(path(ownedKey) + "?w=all&strict=true&timeout=10s", "x", "Aitta-Context", context)
        .expectProblem(503, "quorum-not-met");
    String metrics = full.client().get("/metrics").expect(200).text();
    assertThat(metrics).containsPattern("(?m)^aitta_storage_disk_full\\S* 1");

    disk.empty();
    awaitDiskFull(cluster, false);
    cluster.client(0).put(path(ownedKey), "meanwhile").expect(204);
    await("the node to return the missed writes with r=one")
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> {
          for (int i = 0; i < KEYS; i++) {
            assertThat(full.client().get(path(i) + "?r=one").expect(200).text())
                .isEqualTo("meanwhile");
          }
        });
  }

  private String path(int key) {
    return Paths.key(bucket, "k" + key);
  }

  private void writeAll(TestCluster cluster, String value, String query) {
    for (int i = 0; i < KEYS; i++) {
      cluster.client(i % 4).put(path(i) + "?" + query, value).expect(204);
    }
  }

  private void writeStrongly(TestCluster cluster) {
    for (int i = 0; i < KEYS; i++) {
      cluster.client(i % 4).put(Paths.key(strong, "k" + i), "x").expect(204);
    }
  }

  private static void awaitDiskFull(TestCluster cluster, boolean expected) {
    for (TestNode observer : cluster.nodes()) {
      await(observer.id() + " to see the disk of n4 " + (expected ? "full" : "with space"))
          .pollInterval(Duration.ofMillis(200))
          .until(() -> isDiskFull(observer) == expected);
    }
  }

  private static boolean isDiskFull(TestNode observer) {
    for (JsonNode node : observer.client().get("/v1/cluster").expect(200).json().path("nodes")) {
      if (node.path("id").asText().equals("n4")) {
        return node.path("diskFull").asBoolean();
      }
    }
    throw new AssertionError("n4 is not in the cluster");
  }
}
