package aitta.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

class DeparturePlanTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");

  private static Ring ring(int nodes, int replicas) {
    return Ring.create(
        "r",
        IntStream.rangeClosed(1, nodes)
            .mapToObj(i -> new RingMember(new NodeId("n" + i), "z", 1))
            .toList(),
        16,
        replicas);
  }

  private static DeparturePlan.Verdict leave(Ring ring, NodeId node) {
    return DeparturePlan.evaluateLeave(ring, node, false);
  }

  private static DeparturePlan.Verdict remove(Ring ring, NodeId node) {
    return remove(ring, node, false);
  }

  private static DeparturePlan.Verdict remove(Ring ring, NodeId node, boolean force) {
    return DeparturePlan.evaluateRemoval(ring, node, other -> !other.equals(node), force);
  }

  private static void assertRefused(DeparturePlan.Verdict verdict, String... words) {
    assertThat(verdict)
        .asInstanceOf(InstanceOfAssertFactories.type(DeparturePlan.Refused.class))
        .extracting(DeparturePlan.Refused::reason)
        .asString()
        .contains(words);
  }

  private static DeparturePlan.Granted granted(DeparturePlan.Verdict verdict) {
    assertThat(verdict).isInstanceOf(DeparturePlan.Granted.class);
    return (DeparturePlan.Granted) verdict;
  }

  @Test
  void unknownNodesCannotLeave() {
    NodeId unknown = new NodeId("unknown");
    assertThat(leave(ring(4, 3), unknown)).isEqualTo(DeparturePlan.Unknown.INSTANCE);
    assertThat(remove(ring(4, 3), unknown)).isEqualTo(DeparturePlan.Unknown.INSTANCE);
  }

  @Test
  void nodeMayLeaveIfEnoughNodesRemain() {
    Ring four = ring(4, 3);
    assertThat(granted(leave(four, N1)).moves())
        .hasSize(four.rangesOwnedBy(N1).size())
        .allMatch(move -> move.from().equals(N1));
    assertThat(granted(remove(four, N1)).moves())
        .hasSize(four.rangesOwnedBy(N1).size())
        .allMatch(move -> move.from() == null);
  }

  @Test
  void nodeDepartureMustBeForcedIfFewerNodesThanReplicasWouldRemain() {
    assertRefused(leave(ring(3, 3), N1), "2 nodes left (n2, n3)", "3 replicas", "force=true");
    assertRefused(remove(ring(3, 3), N1), "2 nodes left (n2, n3)", "3 replicas", "force=true");
    Ring oneIsLeaving = ring(4, 3).withLeaving(N2);
    assertRefused(leave(oneIsLeaving, N1), "2 nodes left (n3, n4)");
    granted(DeparturePlan.evaluateLeave(ring(3, 3), N1, true));
    granted(remove(ring(3, 3), N1, true));
  }

  /** Each departure is allowed on its own, but both together would leave too few nodes. */
  @Test
  void departureIsRevertedIfAConcurrentOneWouldLeaveTooFewNodes() {
    Ring four = ring(4, 3);
    Ring leaves = four.withLeaving(N1).merge(four.withLeaving(N2));
    assertThat(DeparturePlan.revertIfNoLongerAllowed(leaves, four, N1))
        .isEqualTo(leaves.withEntryOf(N1, four));
    assertThat(DeparturePlan.revertIfNoLongerAllowed(leaves, four, N1).isLeaving(N1)).isFalse();
    assertThat(DeparturePlan.revertIfNoLongerAllowed(leaves, four, N1).isLeaving(N2)).isTrue();

    Ring removals = four.withoutMember(N1).merge(four.withoutMember(N2));
    Ring oneBack = DeparturePlan.revertIfNoLongerAllowed(removals, four, N1);
    assertThat(oneBack.isRemoved(N1)).isFalse();
    assertThat(oneBack.isRemoved(N2)).isTrue();
    assertThat(removals.merge(oneBack)).isEqualTo(oneBack);

    Ring mixed = four.withLeaving(N1).merge(four.withoutMember(N2));
    assertThat(DeparturePlan.revertIfNoLongerAllowed(mixed, four, N1).isLeaving(N1)).isFalse();
    assertThat(DeparturePlan.revertIfNoLongerAllowed(mixed, four, N2).isRemoved(N2)).isFalse();

    Ring alone = four.withLeaving(N1);
    assertThat(DeparturePlan.revertIfNoLongerAllowed(alone, four, N1)).isSameAs(alone);
    Ring five = ring(5, 3);
    Ring enough = five.withLeaving(N1).merge(five.withoutMember(N2));
    assertThat(DeparturePlan.revertIfNoLongerAllowed(enough, five, N1)).isSameAs(enough);
    assertThat(DeparturePlan.revertIfNoLongerAllowed(enough, five, N2)).isSameAs(enough);
  }

  @Test
  void theLastNodeCannotLeaveEvenWithForce() {
    assertRefused(DeparturePlan.evaluateLeave(ring(1, 3), N1, true), "no node is left");
    assertRefused(remove(ring(1, 3), N1, true), "no node is left");
    Ring othersLeave = ring(2, 1).withLeaving(N2);
    assertRefused(DeparturePlan.evaluateLeave(othersLeave, N1, true), "no node is left");
  }

  @Test
  void nodeThatIsAlreadyLeavingAcceptsAnotherLeaveOrRemoveRequest() {
    Ring leaving = ring(3, 3).withLeaving(N1);
    assertThat(granted(leave(leaving, N1)).moves()).isEmpty();
    granted(remove(leaving, N1));
  }

  @Test
  void removingALiveNodeRequiresTheForceFlag() {
    assertRefused(
        DeparturePlan.evaluateRemoval(ring(4, 3), N1, other -> true, false),
        "n1 is alive",
        "leave",
        "force=true");
    granted(DeparturePlan.evaluateRemoval(ring(4, 3), N1, other -> true, true));
  }

  @Test
  void rejectedNodeRemovalReportsHowManyRangesWouldLoseTheirMajority() {
    Ring twoGone = ring(6, 3).withoutMember(N1);
    int both =
        (int)
            twoGone.replicaSets().stream()
                .filter(replicaSet -> replicaSet.owners().containsAll(List.of(N1, N2)))
                .count();
    assertThat(both).isPositive();
    assertRefused(remove(twoGone, N2), both + " of 16 ranges", "n1, n2", "force=true");
    assertThat(granted(remove(twoGone, N2, true)).forced()).hasSize(both);
  }

  @Test
  void rejectedNodeRemovalListsTheUnreachableNodesNeededForAMajority() {
    Ring six = ring(6, 3);
    assertRefused(
        DeparturePlan.evaluateRemoval(six, N1, node -> !List.of(N1, N2).contains(node), false),
        "while n2 can't be reached",
        "force=true");
    granted(DeparturePlan.evaluateRemoval(six, N1, node -> !List.of(N1, N2).contains(node), true));
    Ring begun = six.withoutMember(N1);
    granted(
        DeparturePlan.evaluateRemoval(begun, N1, node -> !List.of(N1, N2).contains(node), false));
    Ring five = ring(6, 5); // With N = 5, the three reachable owners are still a majority.
    granted(
        DeparturePlan.evaluateRemoval(five, N1, node -> !List.of(N1, N2).contains(node), false));
  }

  @Test
  void nodeRemovalCanBeRepeatedWithForceWhileTheNodeStillOwnsRanges() {
    Ring gone = ring(4, 3).withoutMember(N1);
    granted(remove(gone, N1, true));
    Ring ownsNothing =
        gone.withReplicaSets(
            gone.replicaSets().stream()
                .map(replicaSet -> new ReplicaSet(replicaSet.range(), 2, List.of(N2, N3)))
                .toList());
    assertThat(remove(ownsNothing, N1)).isEqualTo(DeparturePlan.Unknown.INSTANCE);
  }

  @Test
  void unforcedNodeRemovalDoesNotImmediatelyChangeAnyReplicaSet() {
    Ring before = ring(4, 3);
    assertThat(before.withoutMember(N1).replicaSets()).isEqualTo(before.replicaSets());
    assertThat(before.withoutMember(N1).isRemoved(N1)).isTrue();
  }

  /** Member entries and replica sets are gossiped separately and can arrive in any order. */
  @Test
  void newOwnerIsNotMistakenForARemovedNodeBeforeItsMembershipGossipArrives() {
    NodeId joined = new NodeId("joined");
    Ring two = ring(2, 2);
    ReplicaSet moved = new ReplicaSet(0, 2, List.of(N2, joined));
    Ring after = DeparturePlan.removedByForce(two.withReplicaSets(moved), N2);
    assertThat(after.removedOwnersOf(moved)).containsExactly(N2);
    assertThat(after.replicaSetOf(0).owners()).containsExactly(joined);
    assertThat(after.forced()).contains(0);
    ReplicaSet alone = new ReplicaSet(0, 2, List.of(joined));
    assertThat(DeparturePlan.removedByForce(two.withReplicaSets(alone), N2).forced())
        .doesNotContain(0);
  }

  @Test
  void forcedRemovalReconfiguresOnlyRangesThatLostTheirMajority() {
    for (long seed = 0; seed < 200; seed++) {
      RandomGenerator random = RandomMembers.random(seed);
      int replicas = 1 + random.nextInt(5);
      Ring ring = ring(3 + random.nextInt(6), replicas);
      for (int i = random.nextInt(3); i > 0 && ring.members().size() > 1; i--) {
        ring = ring.withoutMember(new NodeId("n" + (i + 1)));
      }
      if (ring.members().size() == 1) {
        continue;
      }
      Ring after = DeparturePlan.removedByForce(ring, N1);
      Set<NodeId> members = after.members().keySet();
      for (int range = 0; range < 16; range++) {
        ReplicaSet old = ring.replicaSetOf(range);
        ReplicaSet now = after.replicaSetOf(range);
        List<NodeId> left = old.owners().stream().filter(members::contains).toList();
        if (left.size() > old.n() / 2) {
          assertThat(now).as("seed %d", seed).isEqualTo(old);
          assertThat(after.forced()).as("seed %d", seed).doesNotContain(range);
        } else {
          assertThat(now.epoch()).as("seed %d", seed).isGreaterThan(old.epoch() + 10);
          assertThat(after.forced()).as("seed %d", seed).contains(range);
          assertThat(now.before()).as("seed %d", seed).isEqualTo(old.owners());
          assertThat(members).as("seed %d", seed).containsAll(now.owners());
          assertThat(now.owners())
              .as("seed %d", seed)
              .isEqualTo(left.isEmpty() ? after.target().get(range) : left);
        }
      }
    }
  }
}
