package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.NodeContents;
import aitta.cluster.Paths;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deletes the whole store of a node. {@link DamageCampaignIT} damages single files. */
@AcceptanceTest
class CorruptionIT {
  private static final int VICTIM = 2;

  private final String bucket = Paths.fresh("corruption");

  /**
   * Deletes the RocksDB state of a node whose journal has already been truncated, so that replay
   * cannot rebuild the state.
   */
  @Test
  @Tag("extended")
  @FaultyCluster(nodes = 3)
  void nodeThatLostItsStateRecoversStrongObjectsFromPeers(Faults faults) {
    TestCluster cluster = faults.cluster();
    cluster.client(0).putJson(Paths.bucket(bucket), "{\"consistency\":\"strong\"}").expect(200);
    String large = "x".repeat(1_000_000);
    for (int i = 0; i < 100; i++) {
      cluster.client(i % 3).put(path(i % 10), large).expect(204);
    }
    TestNode node = cluster.node(VICTIM);
    await("the periodic truncation of the journal")
        .until(() -> NodeContents.metric(node, "aitta_journal_in_use_bytes") <= 64 << 20);
    assertThat(node.term()).isZero();
    TestNode.deleteTree(node.dataDir().resolve("state"));
    node.startAndAwaitReady();

    await("all replicas to be repaired on " + node.id())
        .pollInterval(Duration.ofMillis(300))
        .untilAsserted(() -> {
          for (int i = 0; i < 10; i++) {
            assertThat(NodeContents.of(node, path(i)))
                .hasSize(3)
                .allSatisfy(copy -> assertThat(copy.versions()).hasSize(1));
          }
        });
    assertThat(node.logSinceStart()).contains("the Raft log is damaged");
  }

  private String path(int key) {
    return Paths.key(bucket, "k" + key);
  }
}
