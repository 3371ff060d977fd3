package aitta.server.cluster.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.ring.DeparturePlan;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DecommissionTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final int RANGES = 16;
  private static final Ring BOOTSTRAPPED =
      Ring.create(
          "ring", Stream.of(A, B).map(id -> new RingMember(id, "z", 1)).toList(), RANGES, 1);
  private static final Ring ALL_WITH_A =
      BOOTSTRAPPED.withReplicaSets(
          IntStream.range(0, RANGES)
              .mapToObj(range -> new ReplicaSet(range, 2, List.of(A)))
              .toList());

  @Test
  void nodeIsNotDecommissionedMerelyBecauseItOwnsNoRanges() {
    assertThat(DeparturePlan.canShutDown(ALL_WITH_A, B)).isFalse();
    assertThat(Decommission.isDecommissioned(ALL_WITH_A, B)).isFalse();
  }

  @Test
  void leavingNodeMayExitOnceItOwnsNoRanges() {
    Ring leaving = ALL_WITH_A.withLeavingByForce(A);
    assertThat(DeparturePlan.canShutDown(leaving, A)).isFalse();
    assertThat(Decommission.isDecommissioned(leaving, A)).isFalse();
    assertThat(DeparturePlan.canShutDown(ALL_WITH_A.withLeavingByForce(B), B)).isTrue();
    assertThat(Decommission.isDecommissioned(ALL_WITH_A.withLeavingByForce(B), B)).isTrue();
  }

  @Test
  void removedNodeCountsAsDecommissioned() {
    Ring without = ALL_WITH_A.withoutMember(B);
    assertThat(DeparturePlan.canShutDown(without, B)).isFalse();
    assertThat(Decommission.isDecommissioned(without, B)).isTrue();
  }

  @Test
  void cancellationOutranksItsLeaveEvenIfItArrivesFirstButSparesALaterLeave() {
    Ring cancelled = BOOTSTRAPPED.withLeaveCancelled(B, 2);
    assertThat(cancelled.merge(BOOTSTRAPPED.withLeaving(B)).isLeaving(B)).isFalse();
    assertThat(cancelled.withLeaving(B).withLeaveCancelled(B, 2).isLeaving(B)).isTrue();
  }

  @Test
  void removalOutranksTheLeavesAndCancellationsThatItHasNotSeen() {
    Ring cutOff = BOOTSTRAPPED;
    for (int version = 2; version < 100; version += 2) {
      cutOff = cutOff.withLeaving(B).withLeaveCancelled(B, version);
      assertThat(cutOff.merge(BOOTSTRAPPED.withoutMember(B)).isRemoved(B)).isTrue();
    }
  }
}
