package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.client.AittaClient;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.DataDirectoryCopy;
import aitta.cluster.Paths;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores two of three nodes from copies, while the only node with current settings is dead. */
@AcceptanceTest
@Tag("extended")
class RestoredSettingsIT {
  @Test
  void restoredNodesServeNoBucketUntilTheOperatorRemovesTheDeadMember() {
    try (TestCluster cluster = TestCluster.of("restored-settings", 3).start()) {
      List<TestNode> restored = List.of(cluster.node(0), cluster.node(1));
      TestNode asked = restored.get(0);
      TestNode dead = cluster.node(2);
      String key = Paths.key(Paths.fresh("restored"), "k");
      cluster.killAll();
      for (TestNode node : restored) {
        DataDirectoryCopy.of(node).replaceOriginal();
        node.start();
      }
      String reason = "waiting for the settings from the nodes [" + dead.id() + "], because";
      await().until(() -> asked.isReady() || asked.logSinceStart().contains(reason));
      asked.client().put(key, "lost").expect(503);
      assertThat(asked.client().get("/health/ready").expect(503).text()).contains(reason);
      assertThat(TestCluster.statuses(asked)).containsEntry(dead.id(), "unreachable");
      asked.client().get("/v1/cluster/ring").expect(200);

      try (AittaClient client = AittaClient.of(asked.url())) {
        client.cluster().remove(dead.id(), true);
      }
      TestNode.awaitAllReady(restored);
      await().untilAsserted(() -> asked.client().put(key, "kept").expect(204));
    }
  }
}
