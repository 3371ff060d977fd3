package aitta.server.store.admin;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.ClusterReport;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.Peer;
import aitta.server.cluster.peer.message.NodeReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.Address;
import org.junit.jupiter.api.Test;

/** Tests how status reports determine which nodes are missing versions. */
class NodeReportsTest {
  private static final NodeId SELF = new NodeId("n1");
  private static final NodeId OTHER = new NodeId("n2");
  private static final NodeId THIRD = new NodeId("n3");

  private final AtomicLong nanos = new AtomicLong();
  private final NodeReports reports = new NodeReports(nanos::get);

  private static ClusterView view(boolean thirdIsReachable) {
    Map<NodeId, Peer> peers = new HashMap<>();
    for (NodeId node : List.of(SELF, OTHER, THIRD)) {
      Address address = new Address("pekko", "aitta", "127.0.0.1", 7600);
      boolean reachable = !node.equals(THIRD) || thirdIsReachable;
      peers.put(node, new Peer(node, address, null, ClusterReport.Status.UP, 1, reachable));
    }
    return new ClusterView(
        SELF, 1, Optional.empty(), List.of(), peers, FeatureLevel.SECOND, MemberDirectory.EMPTY);
  }

  private void report(NodeId from, Map<NodeId, Long> hints) {
    report(from, hints, Map.of());
  }

  private void report(NodeId from, Map<NodeId, Long> hints, Map<NodeId, Long> toCompare) {
    reports.put(
        from,
        new NodeReport(
            0, 0, 0, hints, toCompare, 0, false, 0, List.of(), 0, "", "", 0, 0, 0, List.of(), 0, 0,
            0, Map.of()));
  }

  @Test
  void hintsDestinedForANodeAreSummedOverAllNodesThatHoldThem() {
    report(SELF, Map.of(THIRD, 3L));
    report(OTHER, Map.of(THIRD, 4L, SELF, 0L));
    report(THIRD, Map.of());
    assertThat(reports.staleness(view(true))).isEqualTo(Map.of(THIRD, 7L));
  }

  @Test
  void nodeIsConsideredStaleWhileAnUnreachableNodeHoldsHintsForIt() {
    report(OTHER, Map.of());
    report(THIRD, Map.of(OTHER, 4L));
    nanos.addAndGet(3_600_000_000_000L);
    report(OTHER, Map.of());
    assertThat(reports.staleness(view(false))).isEqualTo(Map.of(OTHER, 4L));
  }

  /**
   * Old hints expire, so a node that returns from an outage may be missing versions although no
   * hints are held for it.
   */
  @Test
  void nodeWithTheMostPendingAntiEntropyExchangesIsRankedAsMostStale() {
    report(SELF, Map.of(), Map.of(THIRD, 5L));
    report(OTHER, Map.of(), Map.of(THIRD, 3L));
    report(THIRD, Map.of(), Map.of(SELF, 2L));
    assertThat(reports.staleness(view(true))).isEqualTo(Map.of(THIRD, 10L, SELF, 7L, OTHER, 3L));
    assertThat(reports.hintCounts(view(true))).isEmpty();
  }

  /**
   * After a restart or partition, the nodes that have not reported yet may hold many hints for this
   * node.
   */
  @Test
  void nodeConsidersItselfStaleIfAReachablePeerHasNotReportedRecently() {
    report(OTHER, Map.of());
    assertThat(reports.staleness(view(false))).isEmpty();
    assertThat(reports.staleness(view(true))).isEqualTo(Map.of(SELF, 1L));
    report(THIRD, Map.of());
    assertThat(reports.staleness(view(true))).isEmpty();
    nanos.addAndGet(4 * NodeReports.INTERVAL.toNanos());
    report(THIRD, Map.of());
    assertThat(reports.staleness(view(true))).isEqualTo(Map.of(SELF, 1L));
  }

  @Test
  void nodeIsListedAsAwaitingHintsOnlyIfAReachableNodeHoldsThem() {
    report(SELF, Map.of(THIRD, 3L, SELF, 0L));
    report(OTHER, Map.of(), Map.of(SELF, 1L));
    report(THIRD, Map.of(OTHER, 4L));
    assertThat(reports.hintTargets(view(false))).containsExactly(THIRD);
    assertThat(reports.hintTargets(view(true))).containsExactlyInAnyOrder(OTHER, THIRD);
  }
}
