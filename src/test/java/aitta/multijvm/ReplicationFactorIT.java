package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.OneLargeCluster;
import aitta.cluster.RingChecks;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.multijvm.workload.InsertWorkload;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Changes the replication factor while clients write to an eventual and a strong bucket. */
@AcceptanceTest
@ExtendWith(OneLargeCluster.class)
@Tag("endurance")
class ReplicationFactorIT {
  private static final Set<String> MEMBERS = Set.of("n1", "n2", "n3", "n4", "n5");

  @Test
  void raisingAndLoweringTheReplicationFactorLosesNoWriteDespiteLostDisks() {
    try (TestCluster cluster =
        TestCluster.of("replication-factor", 4).heap("256m").with("AITTA_REPLICAS", "3").start()) {
      cluster.awaitHealthy();
      TestNode first = cluster.node(0);
      String strong = first.client().createStrongBucket("strong");
      try (InsertWorkload sloppy =
              new InsertWorkload(cluster.nodes(), "?" + SHORT_TIMEOUT, "sloppy");
          InsertWorkload strict =
              new InsertWorkload(
                  cluster.nodes(), "?strict=true&" + SHORT_TIMEOUT, "strict", strong)) {
        strict.awaitMore();
        first.client().putPlan("5").expect(409);
        first.run("replicas 4 --no-wait");
        // This node joins, and others restart, with the replication factor of the first start.
        TestNode added = cluster.addNode("n5");
        added.startAndAwaitReady();
        cluster.awaitAllUp();

        first.run("replicas 5 --no-wait");
        loseDisk(cluster.node(1));
        RingChecks.awaitAtTarget(first, MEMBERS, 5);
        cluster.awaitHealthy();
        assertThat(added.term()).isZero();
        added.startAndAwaitReady();
        cluster.awaitHealthy();

        first.run("replicas 3 --no-wait");
        loseDisk(cluster.node(2));
        strict.expectReadable(cluster.node(2));
        cluster.nodes().forEach(node -> RingChecks.awaitAtTarget(node, MEMBERS, 3));
        strict.awaitMore();
        sloppy.finish();
        strict.finish();
        cluster.awaitHealthy();
        sloppy.expectReadable(added);
        strict.expectReadable(added);

        first.run("backup afterwards --wait 3m");
        cluster.killAll();
        try (TestCluster restored = TestCluster.of("replication-factor-restored", 1).start()) {
          restored.node(0).run("restore " + cluster.home().resolve("backups/afterwards"));
          sloppy.expectReadable(restored.node(0));
          strict.expectReadable(restored.node(0));
        }
      }
    }
  }

  private static void loseDisk(TestNode node) {
    node.kill();
    node.wipe();
    node.env().put("AITTA_INITIAL_NODES", "0");
    node.startAndAwaitReady();
  }
}
