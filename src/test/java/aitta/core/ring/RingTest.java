package aitta.core.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.RingEntry.State;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RingTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N4 = new NodeId("n4");

  private static RingMember node(int i) {
    return new RingMember(new NodeId("n" + i), "z" + i % 3, 1);
  }

  private static Ring ring(int nodes) {
    return Ring.create(
        "r1", IntStream.rangeClosed(1, nodes).mapToObj(RingTest::node).toList(), 128, 3);
  }

  @Test
  void everyReplicaSetOfANewRingStartsAtEpochOne() {
    Ring ring = ring(5);
    assertThat(ring.replicaSets()).hasSize(128).allMatch(replicaSet -> replicaSet.epoch() == 1);
    assertThat(ring.replicaSets()).extracting(ReplicaSet::owners).isEqualTo(ring.target());
    assertThat(ring.version()).isEqualTo(5);
    assertThat(ring.members().keySet())
        .extracting(NodeId::value)
        .containsExactly("n1", "n2", "n3", "n4", "n5");
  }

  @Test
  void singleNodeIsTheOnlyOwnerOfEveryRange() {
    Ring ring = ring(1);
    assertThat(ring.replicaSets())
        .allMatch(replicaSet -> replicaSet.n() == 1 && replicaSet.primary().equals(N1));
    assertThat(ring.fallbacks(ring.replicaSetOf(0), Set.of(N1))).isEmpty();
  }

  @Test
  void keyMapsToARangeByTheHighBitsOfItsHash() {
    Ring ring = ring(5);
    // The token starts with 0x6e = 110. Its upper 7 bits, 55, select one of 128 ranges.
    Key key = Key.of("b", "k");
    assertThat(key.range(ring.ranges())).isEqualTo(55);
    assertThatThrownBy(() -> ring.replicaSetOf(128)).hasMessageContaining("from 0 to 127, not 128");
  }

  @Test
  void aNodeOwnsTheRangesWhoseReplicaSetsContainIt() {
    Ring ring = ring(5);
    List<Integer> owned = ring.rangesOwnedBy(N1);
    assertThat(owned).hasSizeBetween(60, 81).isSorted();
    for (int range = 0; range < 128; range++) {
      assertThat(owned.contains(range)).isEqualTo(ring.replicaSetOf(range).isOwner(N1));
    }
    assertThat(ring.rangesOwnedBy(new NodeId("unknown"))).isEmpty();
  }

  @Test
  void membershipChangeUpdatesTheDesiredPlacementButNotTheCurrentReplicaSets() {
    Ring before = ring(3);
    Ring joined = before.withMember(node(4));
    assertThat(joined.replicaSets()).isEqualTo(before.replicaSets());
    assertThat(joined.target()).isNotEqualTo(before.target());
    assertThat(joined.version()).isEqualTo(before.version() + 1);
    assertThat(joined.withMember(node(4))).isSameAs(joined);

    Ring left = joined.withoutMember(N4);
    assertThat(left.members()).doesNotContainKey(N4);
    assertThat(left.entries()).contains(new RingEntry(node(4), 10_001, State.REMOVED));
    assertThat(left.target()).isEqualTo(before.target());
    assertThat(left.withoutMember(N4)).isSameAs(left);
    assertThat(left.withoutMember(new NodeId("unknown"))).isSameAs(left);
    assertThat(left.withMember(node(4)).entries())
        .contains(new RingEntry(node(4), 10_002, State.PRESENT));
  }

  @Test
  void desiredPlacementExcludesANodeThatIsLeaving() {
    Ring four = ring(4);
    Ring leaving = four.withLeaving(N4);
    assertThat(leaving.replicaSets()).isEqualTo(four.replicaSets());
    assertThat(leaving.members()).containsKey(N4);
    assertThat(leaving.isLeaving(N4)).isTrue();
    assertThat(leaving.entries()).contains(new RingEntry(node(4), 2, State.LEAVING));
    assertThat(leaving.target()).isEqualTo(ring(3).target());
    assertThat(leaving.withLeaving(N4)).isSameAs(leaving);
    assertThat(leaving.withoutMember(N4).isRemoved(N4)).isTrue();
    assertThat(leaving.withoutMember(N4).withLeaving(N4).isRemoved(N4)).isTrue();
    assertThat(leaving.withLeaving(new NodeId("unknown"))).isSameAs(leaving);
  }

  @Test
  void leavingNodeRemainsLeavingWhenItsZoneOrWeightChanges() {
    Ring changed = ring(4).withLeaving(N4).withMember(new RingMember(N4, "elsewhere", 7));
    assertThat(changed.isLeaving(N4)).isTrue();
    assertThat(changed.entryOf(N4).orElseThrow().version()).isEqualTo(3);
    assertThat(changed.members().get(N4).zone()).isEqualTo("elsewhere");
  }

  @Test
  void ifAllNodesAreLeavingTheyKeepTheirRanges() {
    Ring all = ring(2).withLeaving(N1).withLeaving(node(2).id());
    assertThat(all.target()).isEqualTo(ring(2).target());
  }

  /**
   * Two nodes were allowed to leave concurrently, because neither decision took the other into
   * account.
   */
  @Test
  void departingNodeKeepsItsRangesIfFewerNodesThanReplicasWouldRemain() {
    Ring four = ring(4);
    Ring both = four.withLeaving(N1).merge(four.withLeaving(N4));
    assertThat(both.isHeldBack(N1)).isTrue();
    assertThat(both.isHeldBack(N4)).isFalse();
    assertThat(both.target()).isEqualTo(ring(3).target());
    Ring another = both.withMember(node(5));
    assertThat(another.isHeldBack(N1)).isFalse();
    assertThat(another.target()).allMatch(list -> list.size() == 3 && !list.contains(N1));
    assertThat(both.withoutMember(N4).isHeldBack(N1)).isTrue();
  }

  @Test
  void forcedDepartureProceedsEvenIfFewerNodesThanReplicasRemain() {
    Ring forced = ring(3).withLeavingByForce(N1);
    assertThat(forced.isLeaving(N1)).isTrue();
    assertThat(forced.isHeldBack(N1)).isFalse();
    assertThat(forced.target()).allMatch(list -> list.size() == 2 && !list.contains(N1));
    assertThat(forced.withLeavingByForce(N1)).isSameAs(forced);
    assertThat(forced.withLeaving(N1)).isSameAs(forced);
    Ring held = ring(3).withLeaving(N1);
    assertThat(held.isHeldBack(N1)).isTrue();
    assertThat(held.withLeavingByForce(N1).isHeldBack(N1)).isFalse();
    assertThat(forced.withMember(new RingMember(N1, "elsewhere", 7)).isHeldBack(N1)).isFalse();
  }

  @Test
  void forcedReconfigurationFlagOfARangeIsClearedByItsNextRegularReconfiguration() {
    Ring ring = ring(4);
    ReplicaSet third = new ReplicaSet(7, 3, List.of(N4));
    Ring forced = ring.withForced(List.of(third));
    assertThat(forced.forced()).containsExactly(7);
    assertThat(forced.merge(ring.withReplicaSets(third)).forced()).containsExactly(7);
    assertThat(ring.withReplicaSets(third).merge(forced).forced()).containsExactly(7);
    assertThat(forced.withoutMember(N1).forced()).containsExactly(7);
    ReplicaSet fourth = new ReplicaSet(7, 4, List.of(N4, N1));
    assertThat(forced.withReplicaSets(fourth).forced()).isEmpty();
    assertThat(forced.merge(ring.withReplicaSets(fourth)).forced()).isEmpty();
  }

  @Test
  void replicaSetIsReplacedOnlyByOneWithANewerEpoch() {
    Ring ring = ring(4);
    ReplicaSet second = new ReplicaSet(7, 2, List.of(N4, N1));
    Ring changed = ring.withReplicaSets(second);
    assertThat(changed.replicaSetOf(7)).isEqualTo(second);
    assertThat(changed.replicaSetOf(8)).isEqualTo(ring.replicaSetOf(8));
    assertThat(changed.version()).isEqualTo(ring.version() + 1);
    assertThat(changed.withReplicaSets(second)).isSameAs(changed);
    assertThat(changed.withReplicaSets(new ReplicaSet(7, 1, List.of(N1)))).isSameAs(changed);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a b", "ä"})
  void refusesInvalidIds(String id) {
    assertThatThrownBy(() -> Ring.create(id, List.of(node(1)), 16, 1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'" + id + "'");
  }

  @Test
  void rejectsInvalidMembersAndReplicaSets() {
    ReplicaSets lists =
        new ReplicaSets(Ring.create("r", List.of(node(1)), 16, 1).replicaSets(), Set.of());
    assertThatThrownBy(() -> Ring.create("r", List.of(), 16, 1))
        .hasMessageContaining("at least one");
    assertThatThrownBy(() -> new RingMember(N1, "a b", 1))
        .hasMessageContaining("zone 'a b' of node n1");
    assertThatThrownBy(() -> new RingMember(N1, "a", 0.05))
        .hasMessageContaining("0.1 to 100, not 0.05");
    assertThatThrownBy(() -> new RingMember(N1, "a", Double.NaN)).hasMessageContaining("not NaN");
    assertThatThrownBy(() -> new ReplicaSet(1, 1, List.of(N1, N1))).hasMessageContaining("twice");
    assertThatThrownBy(() -> new ReplicaSet(1, 0, List.of(N1))).hasMessageContaining("epoch 0");
    assertThatThrownBy(() -> new ReplicaSet(1, 1, List.of()))
        .hasMessageContaining("1 to 16 owners");
    assertThatThrownBy(() -> new Ring("r", 32, 1, PlanEntry.initial(1), List.of(), lists))
        .hasMessageContaining("16 replica sets for 32 ranges");
  }

  @Test
  void replicaSetsOfUnknownRangesAreRefused() {
    Ring ring = ring(5);
    ReplicaSet beyond = new ReplicaSet(ring.ranges(), 2, List.of(N1));
    assertThatThrownBy(() -> ring.withReplicaSets(beyond))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("range index must be from 0 to");
    assertThatThrownBy(() -> ring.withReplicaSets(List.of(ring.replicaSetOf(0), beyond)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("range index must be from 0 to");
  }
}
