package aitta.server.store.admin;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.ClusterReport;
import aitta.api.HeldUpBy;
import aitta.api.ReplicationReport;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.ReplicationPlan;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.Peer;
import aitta.server.cluster.peer.message.NodeReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests requests for the replication plan, on three nodes in each of two regions. */
class ReplicationAdminTest {
  private static final long RANGE_BYTES = 1_000;
  private final Ring initial =
      Ring.create(
          "r",
          Stream.of("eu1", "eu2", "eu3", "us1", "us2", "us3")
              .map(id -> new RingMember(new NodeId(id), id, 1))
              .toList(),
          16,
          3);
  private Ring ring = initial;
  private Set<String> down = Set.of();
  private UnaryOperator<Ring> concurrently = UnaryOperator.identity();

  private ReplicationAdmin admin() {
    Map<NodeId, Peer> peers = new TreeMap<>();
    NodeReports reports = new NodeReports(() -> 0);
    for (NodeId id : ring.members().keySet()) {
      peers.put(
          id, new Peer(id, null, null, ClusterReport.Status.UP, 1, !down.contains(id.value())));
      long bytes = RANGE_BYTES * ring.rangesOwnedBy(id).size();
      reports.put(
          id,
          new NodeReport(
              0, 0, bytes, Map.of(), Map.of(), 0, false, 0, List.of(), 0, "1.1.0", "", 0, 0, 0,
              List.of(), 0, 0, 0, Map.of()));
    }
    return new ReplicationAdmin(
        new ClusterView(
            new NodeId("eu1"),
            1,
            Optional.of(ring),
            List.of(),
            peers,
            FeatureLevel.SECOND,
            MemberDirectory.EMPTY),
        reports,
        change -> {
          ring = concurrently.apply(change.applyTo(ring));
          return CompletableFuture.completedFuture(ring);
        });
  }

  private PlanOutcome set(String plan, boolean dryRun) {
    return admin().set(ReplicationPlan.parse(plan), dryRun).toCompletableFuture().join();
  }

  private ReplicationReport dryRun(String plan) {
    return ((PlanOutcome.Accepted) set(plan, true)).report();
  }

  private String refusal(String plan) {
    return ((PlanOutcome.Refused) set(plan, false)).detail();
  }

  @Test
  void dryRunReportsWhatEachNodeWouldHoldAndChangesNothing() {
    ReplicationReport report = dryRun("eu=3");
    assertThat(ring).isSameAs(initial);
    int dropped = 0;
    for (ReplicationReport.Node node : report.nodes()) {
      boolean isInPlan = node.id().startsWith("eu");
      assertThat(node.region()).isEqualTo(isInPlan ? "eu" : null);
      assertThat(node.rangesPlanned())
          .isEqualTo(isInPlan ? 16 : 0)
          .isEqualTo(node.rangesOwned() + node.rangesToReceive() - node.rangesToDrop());
      assertThat(node.bytesPlanned()).isEqualTo(node.rangesPlanned() * RANGE_BYTES);
      dropped += node.rangesToDrop();
    }
    assertThat(report.bytesToCopy()).isPositive().isEqualTo(dropped * RANGE_BYTES);
  }

  @Test
  void progressCountsTheRangesThatLackTheirPlannedOwners() {
    assertThat(set("eu=3,us=3", false)).isInstanceOf(PlanOutcome.Accepted.class);
    down = Set.of("us3");
    assertThat(admin().report().heldUpBy()).extracting(HeldUpBy::node).containsExactly("us3");
    for (int range = 0; range < 16; range++) {
      assertThat(admin().report().rangesChanging()).isEqualTo(16 - range);
      ring = ring.withReplicaSets(new ReplicaSet(range, 9, ring.target().get(range)));
    }
    assertThat(admin().report().rangesChanging()).isZero();
    assertThat(admin().report().planVersion()).isOne();
    assertThat(admin().report().warnings()).isEmpty();
  }

  @Test
  void rangeThatHasJustShrunkToAnEvenSizeIsStillChanging() {
    set("2", false);
    List<NodeId> owners = ring.target().get(0);
    List<NodeId> before =
        Stream.concat(owners.stream(), ring.members().keySet().stream())
            .distinct()
            .limit(3)
            .toList();
    ring = ring.withReplicaSets(new ReplicaSet(0, 9, owners, before));
    assertThat(admin().report().rangesChanging()).isEqualTo(16);
  }

  @Test
  void warnsOfConsequencesThatTheOperatorMightNotIntend() {
    assertThat(dryRun("eu=2,us=1").warnings()).isEmpty();
    assertThat(dryRun("4").warnings()).singleElement().asString().contains("r=2", "w=2");
    assertThat(dryRun("2").warnings()).singleElement().asString().contains("fewer than 3");
    assertThat(dryRun("*=3,us=0").warnings())
        .singleElement()
        .asString()
        .contains("us1", "us3")
        .doesNotContain("eu1");
    ring = ring.withPlan(ReplicationPlan.parse("eu=3,us=3")).withoutMember(new NodeId("us3"));
    assertThat(admin().report().warnings()).singleElement().asString().contains("5 of the 6");
  }

  @Test
  void planThatTheNodesCannotMeetIsRefused() {
    assertThat(refusal("7")).contains("7", "6");
    assertThat(refusal("eu=4,us=1")).contains("eu", "4");
    assertThat(refusal("eu=3,asia=1")).contains("asia");
    assertThat(set("7", true)).isInstanceOf(PlanOutcome.Refused.class);
    assertThat(ring).isSameAs(initial);
  }

  @Test
  void planThatLosesToAConcurrentOneIsNotConfirmed() {
    concurrently = now -> now.withPlan(ReplicationPlan.parse("us=3"));
    assertThat(refusal("5")).contains("us=3 at the same time");
  }
}
