package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.BucketProperty;
import aitta.core.model.NodeId;
import aitta.core.request.ConsistencyLevel;
import aitta.core.ring.Ring;
import aitta.server.cluster.membership.RingChange;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.BucketUpdate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import scala.Option;

@Execution(ExecutionMode.CONCURRENT)
@Tag("extended")
class RestartClusterTest {
  @TempDir Path home;

  @Test
  void crashedNodeBecomesAMemberAgain() {
    try (InProcessCluster cluster = new InProcessCluster(home, 3).start()) {
      String ring = cluster.node(1).ring();
      cluster.node(2).crash();
      await().until(() -> cluster.node(1).reachable().size() == 2);

      cluster.node(2).start();
      cluster.awaitMembers();
      assertThat(cluster.node(2).ring()).isEqualTo(ring);
      assertThat(cluster.node(1).view().peers().get(cluster.node(2).view().self()).start())
          .isEqualTo(2);
    }
  }

  @Test
  void peersSeeAGracefullyStoppedNodeAsUnreachable() {
    try (InProcessCluster cluster = new InProcessCluster(home, 2).start()) {
      cluster.awaitConnected();
      cluster.node(2).stop();
      await().until(() -> cluster.node(1).reachable().size() == 1);
      assertThat(cluster.node(2).exit().code()).isZero();
      assertThat(cluster.node(1).view().peers()).hasSize(2);
    }
  }

  @Test
  void crashedNodeServesAsAnOutsiderWhileAThirdNodeIsDown() {
    try (InProcessCluster cluster = new InProcessCluster(home, 3).start()) {
      cluster.awaitConnected();
      cluster.node(2).crash();
      cluster.node(3).crash();
      await().until(() -> cluster.node(1).reachable().size() == 1);

      cluster.node(2).start();
      cluster.awaitConnected();
      assertThat(cluster.node(1).reachable()).containsExactly("n1", "n2");
      assertThat(cluster.node(1).view().outsiders()).containsExactly(new NodeId("n2"));
      BucketUpdate update = new BucketUpdate(Map.of()).with(BucketProperty.W, ConsistencyLevel.ALL);
      for (int from : List.of(1, 2)) {
        BucketProperties changed =
            cluster
                .node(from)
                .context()
                .buckets()
                .change("b" + from, update)
                .toCompletableFuture()
                .join();
        await()
            .until(() ->
                cluster
                    .node(3 - from)
                    .context()
                    .buckets()
                    .propertiesOf("b" + from)
                    .equals(changed));
      }

      cluster.node(3).start();
      cluster.awaitMembers();
      assertThat(cluster.nodes())
          .extracting(RestartClusterTest::startCountOf)
          .containsExactly(1L, 2L, 2L);
    }
  }

  @Test
  void clusterRecoversFromAFullOutageWhenOneNodeRestartsBeforeTheOthers() {
    try (InProcessCluster cluster = new InProcessCluster(home, 3).start()) {
      String ring = cluster.node(1).ring();
      cluster.nodes().forEach(InProcessNode::crash);

      InProcessCluster.awaitReady(cluster.node(3).start());
      assertThat(cluster.node(3).reachable()).containsExactly("n3");
      cluster.node(1).start();
      cluster.node(2).start();
      cluster.awaitMembers();
      assertThat(cluster.nodes()).extracting(RestartClusterTest::startCountOf).containsOnly(2L);
      assertThat(cluster.nodes()).extracting(InProcessNode::ring).containsOnly(ring);
    }
  }

  @Test
  void nodeWithAWipedDiskRejoinsUnderItsOldId() {
    try (InProcessCluster cluster = new InProcessCluster(home, 2).start()) {
      String ring = cluster.node(1).ring();
      cluster.node(1).crash();
      cluster.node(1).wipe();
      cluster.node(1).start();
      cluster.awaitConnected();
      assertThat(cluster.node(1).ring()).isEqualTo(ring);
      assertThat(cluster.node(1).context().directory().isNew()).isTrue();
      assertThat(cluster.node(2).context().directory().isNew()).isFalse();
      assertThat(cluster.node(1).view().secrets().get(0))
          .isEqualTo(cluster.node(2).view().secrets().get(0));
    }
  }

  @Test
  void nodeCannotRejoinWithItsOldDataDirectoryAfterANewOneReplacedIt() throws IOException {
    try (InProcessCluster cluster = new InProcessCluster(home, 2).start()) {
      cluster.node(1).crash();
      Files.move(home.resolve("data-n1"), home.resolve("old"));
      cluster.node(1).start();
      cluster.awaitConnected();
      String newDirectoryId = cluster.node(1).context().directory().id();
      DataDirectory other = cluster.node(2).context().directory();
      // Shortly after n1 has joined, n2 learns that the id n1 now belongs to the new data
      // directory.
      await().until(() -> other.claims().isHeldBy(new NodeId("n1"), newDirectoryId));
      cluster.node(1).crash();

      cluster.node(1).with("AITTA_DATA_DIR", home.resolve("old").toString()).start();
      assertThat(cluster.node(1).exit().code()).isNotZero();
      assertThat(cluster.node(1).exit().reason()).contains("place of node n1");
    }
  }

  @Test
  void movedNodesReuniteOnceOneOfThemHasTheOtherAsASeed() {
    try (InProcessCluster cluster = new InProcessCluster(home, 2).start()) {
      cluster.nodes().forEach(InProcessNode::crash);
      List<InProcessNode> nodes = cluster.nodes();
      // Move both nodes to new ports, so that neither finds the other and each serves alone.
      List<Integer> elsewhere = InProcessCluster.freePorts(2);
      for (int i = 0; i < 2; i++) {
        nodes.get(i).with("AITTA_PORT", elsewhere.get(i).toString());
        nodes.get(i).with("AITTA_SEEDS", "127.0.0.1:" + elsewhere.get(i));
        nodes.get(i).start();
        InProcessCluster.awaitReady(nodes.get(i));
        assertThat(nodes.get(i).reachable()).hasSize(1);
      }
      // Restart n2 with n1's new address as its seed.
      nodes.get(1).crash();
      nodes.get(1).with("AITTA_SEEDS", "127.0.0.1:" + elsewhere.get(0)).start();
      cluster.awaitConnected();
    }
  }

  @Test
  void aNodeRemovedByItsPeersRestartsItsActorSystemInTheSameProcess() {
    try (InProcessCluster cluster = new InProcessCluster(home, 3).start()) {
      cluster.awaitConnected();
      InProcessNode removed = cluster.node(3);
      long start = startCountOf(removed);
      var peers = Cluster.get(cluster.node(1).system());
      peers.manager().tell(new Down(Cluster.get(removed.system()).selfMember().address()));
      await().until(() -> startCountOf(removed) > start);
      cluster.awaitConnected();
      assertThat(cluster.nodes()).noneMatch(InProcessNode::hasEnded);
    }
  }

  /**
   * A removed node's replicas lack the writes that followed its removal, so it must not resume as
   * an owner.
   */
  @Test
  void removedNodeStaysOutUntilItGetsAnEmptyDataDirectory() {
    try (InProcessCluster cluster = new InProcessCluster(home, 3).start()) {
      cluster.awaitConnected();
      InProcessNode dead = cluster.node(3);
      NodeId id = dead.view().self();
      dead.crash();
      remove(cluster.node(1), id);
      await().until(() -> ringOf(cluster.node(2)).isRemoved(id));
      dead.start();
      assertStaysOut(dead, "according to");

      int removal = ringOf(cluster.node(2)).entryOf(id).orElseThrow().version();
      dead.wipe();
      dead.start();
      awaitEntry(cluster.node(2), id, removal + 1);
      cluster.awaitConnected();
      assertThat(dead.context().directory().isNew()).isTrue();

      remove(cluster.node(2), id); // This time the node is removed while it is running.
      assertStaysOut(dead, "according to");
      cluster.node(1).crash();
      cluster.node(2).crash();
      dead.start(); // No peer can remind the node of its removal.
      assertStaysOut(dead, "was removed");
    }
  }

  private void assertStaysOut(InProcessNode node, String reason) {
    assertThat(node.exit().code()).isZero();
    assertThat(node.exit().reason()).contains(reason, "empty AITTA_DATA_DIR");
    assertThat(home.resolve("data-n3").resolve("ring")).exists();
  }

  private static void remove(InProcessNode by, NodeId node) {
    by.context()
        .keeper()
        .tell(
            new RingKeeper.Change(
                new RingChange.Remove(node, true, Set.of()), by.system().ignoreRef()));
    await().until(() -> ringOf(by).isRemoved(node));
  }

  private static void awaitEntry(InProcessNode at, NodeId node, int version) {
    await().until(() -> ringOf(at).entryOf(node).orElseThrow().version() == version);
    assertThat(ringOf(at).members()).containsKey(node);
  }

  private static Ring ringOf(InProcessNode node) {
    return node.view().ring().orElseThrow();
  }

  @Test
  void aQuarantinedNodeRestartsItsActorSystemInTheSameProcess() {
    try (InProcessCluster cluster = new InProcessCluster(home, 3).start()) {
      cluster.awaitConnected();
      InProcessNode quarantined = cluster.node(3);
      long start = startCountOf(quarantined);
      UniqueAddress one = Cluster.get(quarantined.system()).selfMember().uniqueAddress();
      var provider = (RemoteActorRefProvider) cluster.node(1).system().classicSystem().provider();
      provider.quarantine(one.address(), Option.apply(one.longUid()), "test of quarantine");
      await().until(() -> startCountOf(quarantined) > start);
      cluster.awaitConnected();
      assertThat(cluster.nodes()).noneMatch(InProcessNode::hasEnded);
    }
  }

  private static long startCountOf(InProcessNode node) {
    return node.view().start();
  }
}
