package aitta.server.store.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.node.InProcessCluster;
import aitta.server.node.InProcessNode;
import aitta.testing.TestLimits;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests concurrent leave requests for two nodes, each sent through a node that is unaware of the
 * other request.
 */
@Tag("extended")
class DeparturesClusterTest {
  @TempDir Path home;

  @Test
  void oneOfTwoConcurrentLeaveRequestsIsRefusedIfTooFewNodesWouldRemain() throws Exception {
    try (InProcessCluster cluster = new InProcessCluster(home, 4).faultless().start()) {
      cluster.awaitConnected();
      CompletableFuture<MemberOutcome> first = leave(cluster.node(3), "n1");
      CompletableFuture<MemberOutcome> second = leave(cluster.node(4), "n2");
      List<MemberOutcome> outcomes = List.of(of(first), of(second));
      assertThat(outcomes).hasAtLeastOneElementOfType(MemberOutcome.Conflict.class);
      long begun = outcomes.stream().filter(MemberOutcome.Started.class::isInstance).count();
      for (InProcessNode node : cluster.nodes()) {
        await(node + " knows which nodes are leaving")
            .until(() -> {
              Ring ring = node.view().ring().orElseThrow();
              return begun == ring.members().keySet().stream().filter(ring::isLeaving).count()
                  && ring.target().stream().allMatch(list -> list.size() == 3);
            });
      }
      // Of two successive requests, the second is refused with a reason.
      if (begun == 0) {
        assertThat(of(leave(cluster.node(3), "n1"))).isInstanceOf(MemberOutcome.Started.class);
      }
      String other = isLeaving(cluster.node(4), "n1") ? "n2" : "n1";
      assertThat(of(leave(cluster.node(4), other)))
          .isInstanceOfSatisfying(
              MemberOutcome.Conflict.class,
              conflict -> assertThat(conflict.detail()).contains("2 nodes left"));
    }
  }

  private static boolean isLeaving(InProcessNode node, String id) {
    await().until(() -> isAnyLeaving(ring(node)));
    return ring(node).isLeaving(new NodeId(id));
  }

  private static boolean isAnyLeaving(Ring ring) {
    return ring.members().keySet().stream().anyMatch(ring::isLeaving);
  }

  private static Ring ring(InProcessNode node) {
    return node.view().ring().orElseThrow();
  }

  private static CompletableFuture<MemberOutcome> leave(InProcessNode asked, String id) {
    return new MemberAdmin(
            asked.context().view(),
            new NodeReports(() -> 0),
            asked.context().keeper(),
            new ControlPlane(null, TestLimits.NODE),
            asked.system())
        .leave(id, false, false)
        .toCompletableFuture();
  }

  private static MemberOutcome of(CompletableFuture<MemberOutcome> outcome) throws Exception {
    return outcome.get(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS);
  }
}
