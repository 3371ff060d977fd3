package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("extended")
class BootstrapClusterTest {
  @TempDir Path home;

  @Test
  void singleNodeClusterBecomesReady() {
    try (InProcessCluster cluster = new InProcessCluster(home, 1).start()) {
      assertThat(cluster.node(1).view().ring().orElseThrow().members()).hasSize(1);
      assertThat(cluster.node(1).view().secrets()).hasSize(1);
    }
  }

  @Test
  void threeFreshNodesBecomeReadyOnceTheyAgreeOnOneRing() {
    try (InProcessCluster cluster = new InProcessCluster(home, 3)) {
      cluster.node(2).start();
      cluster.node(1).start();
      await()
          .until(() -> cluster.node(1).readiness().reason().contains("2 of 3 are present: n1, n2"));
      assertThat(cluster.node(2).isReady()).isFalse();

      cluster.node(3).start();
      cluster.awaitReady();
      assertThat(cluster.nodes())
          .extracting(InProcessNode::ring)
          .containsOnly(cluster.node(1).ring());
      assertThat(cluster.node(3).view().ring().orElseThrow().members()).hasSize(3);
      cluster.awaitConnected();
    }
  }

  @Test
  void newRingMemberInitiallyOwnsNoRanges() {
    try (InProcessCluster cluster = new InProcessCluster(home, 2).start()) {
      Ring before = ringOf(cluster.node(1));
      // This node has the lowest id, so it would propose a ring if none existed.
      InProcessNode late = cluster.addNode("a").with("AITTA_ZONE", "z2").with("AITTA_WEIGHT", "2");
      late.with("AITTA_INITIAL_NODES", "1").start();
      cluster.awaitConnected();
      for (InProcessNode node : cluster.nodes()) {
        await(node + " has the updated ring").until(() -> members(node) == 3);
        assertThat(node.ring()).isEqualTo(before.id());
        assertThat(ringOf(node).replicaSets()).isEqualTo(before.replicaSets());
        RingMember member = new RingMember(new NodeId("a"), "z2", 2);
        assertThat(ringOf(node).members()).containsEntry(member.id(), member);
      }
      assertThat(late.context().directory().isNew()).isTrue();
      assertThat(late.view().secrets().get(0)).isEqualTo(cluster.node(1).view().secrets().get(0));

      late.crash();
      late.start();
      cluster.awaitConnected();
      assertThat(members(late)).isEqualTo(3);
    }
  }

  @Test
  void changedZoneAndWeightAreRecordedInTheRing() {
    try (InProcessCluster cluster = new InProcessCluster(home, 3).start()) {
      NodeId second = new NodeId("n2");
      cluster.node(2).stop();
      cluster.node(2).with("AITTA_ZONE", "z2").with("AITTA_WEIGHT", "0.5").start();
      cluster.awaitConnected();
      for (InProcessNode node : cluster.nodes()) {
        await(node + " has the updated ring")
            .until(() -> ringOf(node).entryOf(second).orElseThrow().version() == 2);
        assertThat(ringOf(node).members()).containsEntry(second, new RingMember(second, "z2", 0.5));
      }
    }
  }

  private static Ring ringOf(InProcessNode node) {
    return node.view().ring().orElseThrow();
  }

  private static int members(InProcessNode node) {
    return ringOf(node).members().size();
  }

  @Test
  void joiningNodeExitsWithAnExplanationIfItsRangeCountDiffers() {
    try (InProcessCluster cluster = new InProcessCluster(home, 1).start()) {
      InProcessNode other = cluster.addNode("n2").with("AITTA_RANGES", "256").start();
      assertThat(other.exit().code()).isEqualTo(2);
      assertThat(other.exit().reason()).contains("AITTA_RANGES").contains("128").contains("256");
    }
  }

  @Test
  void nodeWithDifferentClusterNameDoesNotJoin() {
    try (InProcessCluster cluster = new InProcessCluster(home, 1).start()) {
      InProcessNode other = cluster.addNode("n2").with("AITTA_CLUSTER", "elsewhere").start();
      assertThat(other.exit().reason()).contains("AITTA_CLUSTER").contains("elsewhere");
    }
  }

  @Test
  void nodeExitsIfItsPeerPortIsInUse() {
    try (InProcessCluster cluster = new InProcessCluster(home, 1).start()) {
      InProcessNode second =
          new InProcessNode(home, "n2", cluster.node(1).port(), cluster.seeds()).start();
      assertThat(second.exit().code()).isOne();
      assertThat(second.exit().reason()).contains("port " + cluster.node(1).port());
    }
  }

  @Test
  void aSecondNodeWithTheSameIdStops() {
    try (InProcessCluster cluster = new InProcessCluster(home, 1).start()) {
      InProcessNode second =
          cluster.addNode("n1").with("AITTA_DATA_DIR", home.resolve("second").toString()).start();
      assertThat(second.exit().reason()).contains("node id n1 is in use");
      await().during(Duration.ofSeconds(1)).until(cluster.node(1)::isReady);
    }
  }

  /**
   * A second node with the id n2 has n1 as its only seed, so it never contacts the original n2
   * directly. The duplicate must still not replace the running original.
   */
  @Test
  void nodeWithDuplicateIdDoesNotReplaceARunningNonSeedNode() throws IOException {
    try (InProcessCluster cluster = new InProcessCluster(home, 2).faultless().start()) {
      cluster.awaitConnected();
      InProcessNode second =
          cluster
              .addNode("n2")
              .with("AITTA_DATA_DIR", home.resolve("second").toString())
              .with("AITTA_SEEDS", "127.0.0.1:" + cluster.node(1).port())
              .start();
      assertThat(second.exit().reason()).contains("node id n2 is in use");

      // A copy of the directory claims the id when it is opened, and that claim must not spread.
      cluster.node(2).stop();
      Path copy = Files.createDirectory(home.resolve("copy"));
      try (Stream<Path> files = Files.list(home.resolve("data-n2"))) {
        for (Path file : files.toList()) {
          Files.copy(file, copy.resolve(file.getFileName()));
        }
      }
      cluster.node(2).start();
      cluster.awaitConnected();
      second.with("AITTA_DATA_DIR", copy.toString()).listeningFor(TestLimits.WAIT).start();
      assertThat(second.exit().reason()).contains("node id n2 is in use");
      await()
          .during(Duration.ofSeconds(1))
          .until(() -> cluster.node(2).isReady() && !cluster.node(2).hasEnded());
    }
  }

  @Test
  void corruptMetadataFileAbortsStartup() throws IOException {
    try (InProcessCluster cluster = new InProcessCluster(home, 1).start()) {
      InProcessNode node = cluster.node(1);
      node.stop();
      for (String name : List.of("claims", "secrets")) {
        Path file = home.resolve("data-n1").resolve(name);
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, new byte[] {1, 2, 3});
        assertThat(node.start().exit().reason()).contains(file + " is damaged");
        Files.write(file, whole);
      }
    }
  }
}
