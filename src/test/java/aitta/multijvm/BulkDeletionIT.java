package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deletes by prefix across real nodes, with and without working Cluster Sharding. */
@AcceptanceTest
@Tag("extended")
class BulkDeletionIT {
  private final String bucket = Paths.fresh("bulk");

  @Test
  @FaultyCluster(nodes = 3)
  void deletionsFinishEvenWhileTheShardCoordinatorIsDead(Faults faults) {
    TestCluster cluster = faults.cluster();
    for (TestNode origin : cluster.nodes()) {
      await("a sharded deletion from " + origin.id())
          .until(() -> delete(origin, cluster.nodes()).endsWith("-sharded"));
    }

    // In a new cluster, node 0 is the oldest node and therefore hosts the shard coordinator.
    cluster.node(0).kill();
    List<TestNode> survivors = cluster.nodes().subList(1, 3);
    for (TestNode origin : survivors) {
      TestCluster.awaitUnreachable(origin, List.of(cluster.node(0)));
    }
    survivors.forEach(origin -> delete(origin, survivors));
  }

  /**
   * Writes a key, deletes it by prefix, and waits until all observers report the deletion as done.
   * Returns the location of the progress report.
   */
  private String delete(TestNode origin, List<TestNode> observers) {
    String key = Paths.key(bucket, "p-1");
    origin.client().put(key + "?strict=true", "x").expect(204);
    String location =
        origin
            .client()
            .delete(Paths.bucket(bucket) + "/keys?prefix=p-")
            .expect(202)
            .requireHeader("Location");
    for (TestNode observer : observers) {
      await("progress at " + observer.id())
          .untilAsserted(() ->
              assertThat(observer.client().get(location).expect(200).json().path("state").asText())
                  .isEqualTo("done"));
    }
    origin.client().get(key + "?strict=true").expect(404);
    return location;
  }
}
