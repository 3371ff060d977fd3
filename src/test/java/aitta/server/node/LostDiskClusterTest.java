package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.server.cluster.membership.Membership;
import aitta.testing.TestLimits;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.slf4j.LoggerFactory;

/** Checks that nodes with empty data directories find their cluster instead of creating another. */
@Execution(ExecutionMode.CONCURRENT)
class LostDiskClusterTest {
  @TempDir Path home;

  @Tag("extended")
  @Test
  void clusterGrowsOnlyOnceItsFirstNodeCanNoLongerCreateAClusterAlone() {
    try (InProcessCluster cluster = new InProcessCluster(home, 1).start()) {
      InProcessNode first = cluster.node(1);
      String ring = first.ring();
      InProcessNode second = cluster.addNode("n2").start();
      assertThat(second.exit().code()).isEqualTo(2);
      assertThat(second.exit().reason()).contains("restart n1 with AITTA_INITIAL_NODES=0");
      assertThat(first.view().ring().orElseThrow().members()).hasSize(1);

      first.stop();
      first.with("AITTA_INITIAL_NODES", "0").start();
      second.start();
      cluster.awaitConnected();

      // The only seed loses its disk while the only other member is down.
      second.crash();
      replaceDisk(first);
      first.start();
      await().until(() -> first.readiness().reason().contains("existing cluster"));
      second.start();
      cluster.awaitConnected();
      assertThat(first.ring()).isEqualTo(ring);
    }
  }

  @Test
  void seedThatLostItsDiskCreatesNoClusterWithNewNodes() {
    try (InProcessCluster cluster = new InProcessCluster(home, 2).faultless()) {
      // To n1, the silence of n2 looks the same whether n2 is partitioned or has never run.
      InProcessNode seed = cluster.node(1).start();
      InProcessNode added =
          cluster.addNode("n3").withConfig(TestLimits.FAULTLESS_CLUSTER_CONFIG).start();
      await().until(() -> seed.readiness().reason().contains("waiting for the seeds"));
      assertThat(List.of(seed, added)).allMatch(node -> node.view().ring().isEmpty());
    }
  }

  @Tag("extended")
  @Test
  void seedsThatAllLostTheirDisksJoinTheSurvivingMember() {
    try (InProcessCluster cluster = new InProcessCluster(home, 2).start()) {
      String ring = cluster.node(1).ring();
      cluster.addNode("n3").start();
      cluster.awaitConnected();
      List<InProcessNode> seeds = cluster.nodes().subList(0, 2);
      seeds.forEach(LostDiskClusterTest::replaceDisk);
      // The seeds listen for as long as it takes, so that the test does not depend on timing.
      seeds.forEach(seed -> seed.listeningFor(TestLimits.WAIT).start());
      cluster.awaitConnected();
      assertThat(cluster.nodes()).extracting(InProcessNode::ring).containsOnly(ring);
    }
  }

  @Tag("extended")
  @Test
  void secondClusterStopsForGoodWhenTheFirstOneReachesIt() throws IOException {
    try (InProcessCluster cluster = new InProcessCluster(home, 2).start()) {
      String ring = cluster.node(1).ring();
      InProcessNode survivor = cluster.addNode("n3").start();
      cluster.awaitConnected();
      survivor.stop();
      List<InProcessNode> seeds = cluster.nodes().subList(0, 2);
      seeds.forEach(LostDiskClusterTest::replaceDisk);
      seeds.forEach(InProcessNode::start);
      cluster.awaitConnected();
      assertThat(cluster.node(1).ring()).isNotEqualTo(ring);

      survivor.start();
      for (InProcessNode seed : seeds) {
        assertThat(seed.exit().code()).isEqualTo(2);
        assertThat(seed.exit().reason()).contains(ring, "empty AITTA_DATA_DIR");
      }
      InProcessCluster.awaitReady(survivor);

      survivor.stop();
      assertThat(cluster.node(1).start().exit().reason()).contains(ring, "second-cluster");
      Files.delete(home.resolve("data-n1").resolve("second-cluster"));
      InProcessCluster.awaitReady(cluster.node(1).start());
    }
  }

  @Tag("extended")
  @Test
  void clusterThatHasMovedDoesNotStopTheClusterAtItsOldAddresses() {
    try (InProcessCluster cluster = new InProcessCluster(home, 2).start()) {
      InProcessNode moved = cluster.addNode("n3").start();
      cluster.awaitConnected();
      moved.stop();
      List<InProcessNode> seeds = cluster.nodes().subList(0, 2);
      seeds.forEach(LostDiskClusterTest::replaceDisk);
      seeds.forEach(InProcessNode::start);
      cluster.awaitConnected();

      // The node probes the addresses that it remembers before it gives up and serves alone.
      InProcessCluster.awaitReady(moved.with("AITTA_SEEDS", "127.0.0.1:" + moved.port()).start());
      assertThat(seeds).allMatch(InProcessNode::isReady);
    }
  }

  @Tag("extended")
  @Test
  void nodeFindsAClusterWhoseSeedsAreDownOrOutsiders() {
    try (InProcessCluster cluster = new InProcessCluster(home, 3).start()) {
      cluster.awaitConnected();
      InProcessNode outsider = cluster.node(2);
      outsider.crash();
      cluster.node(3).crash();
      await().until(() -> cluster.node(1).reachable().size() == 1);
      outsider.start();
      cluster.awaitConnected();
      cluster.node(1).crash();

      // No Pekko member is left to admit this node.
      InProcessNode added = cluster.addNode("n4").start();
      cluster.awaitConnected();
      assertThat(added.ring()).isEqualTo(outsider.ring());

      replaceDisk(cluster.node(3));
      cluster.node(3).start();
      cluster.awaitConnected();
      assertThat(cluster.node(3).ring()).isEqualTo(outsider.ring());
    }
  }

  @Tag("extended")
  @Test
  void repeatedlyRefusedJoinIsLoggedOnce() {
    List<String> lines = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
          }
        };
    appender.start();
    Logger log = (Logger) LoggerFactory.getLogger(Membership.class);
    log.addAppender(appender);
    try (InProcessCluster cluster = new InProcessCluster(home, 1).start()) {
      InProcessNode refused = cluster.addNode("misnamed").with("AITTA_CLUSTER", "elsewhere");
      refused.start().exit();
      refused.start().exit();
      assertThat(lines).filteredOn(line -> line.contains("misnamed")).hasSize(1);
    } finally {
      log.detachAppender(appender);
    }
  }

  private static void replaceDisk(InProcessNode node) {
    if (node.isAlive()) {
      node.crash();
    }
    node.wipe();
  }
}
