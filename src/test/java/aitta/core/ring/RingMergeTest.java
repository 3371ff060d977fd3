package aitta.core.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.NodeId;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Checks that nodes that have received the same changes have the same ring, regardless of the order
 * of arrival.
 */
class RingMergeTest {
  private static final Ring INITIAL =
      Ring.create("r1", IntStream.range(0, 4).mapToObj(i -> node(i, 1)).toList(), 16, 3);

  private static RingMember node(int i, double weight) {
    return new RingMember(new NodeId("n" + i), "z", weight);
  }

  /** Returns the ring after up to five random changes. */
  private static Ring changed(Ring ring, RandomGenerator random) {
    Ring now = ring;
    for (int i = random.nextInt(6); i > 0; i--) {
      int node = random.nextInt(8);
      int range = random.nextInt(16);
      now =
          switch (random.nextInt(7)) {
            case 0 -> now.withMember(node(node, 1 + random.nextInt(3)));
            case 1 -> now.withoutMember(new NodeId("n" + node));
            case 2 -> now.withLeaving(new NodeId("n" + node));
            case 3 -> now.withLeavingByForce(new NodeId("n" + node));
            case 4 ->
                now.withForced(
                    List.of(
                        new ReplicaSet(
                            range,
                            now.replicaSetOf(range).epoch() + random.nextInt(3),
                            List.of(new NodeId("n" + node)))));
            case 5 -> now.withPlan(ReplicationPlan.of(1 + node));
            default ->
                now.withReplicaSets(
                    new ReplicaSet(
                        range,
                        now.replicaSetOf(range).epoch() + random.nextInt(3),
                        List.of(new NodeId("n" + node))));
          };
    }
    return now;
  }

  @Test
  void mergeIsCommutativeAssociativeAndIdempotent() {
    for (long seed = 0; seed < 500; seed++) {
      RandomGenerator random = RandomMembers.random(seed);
      Ring a = changed(INITIAL, random);
      Ring b = changed(random.nextBoolean() ? INITIAL : a, random);
      Ring c = changed(random.nextBoolean() ? INITIAL : b, random);
      assertThat(a.merge(a)).as("seed %d", seed).isEqualTo(a);
      assertThat(a.merge(b)).as("seed %d", seed).isEqualTo(b.merge(a));
      assertThat(a.merge(b).merge(c)).as("seed %d", seed).isEqualTo(a.merge(b.merge(c)));
      assertThat(a.merge(b).merge(b)).as("seed %d", seed).isEqualTo(a.merge(b));
      assertThat(a.merge(b)).as("seed %d", seed).hasSameHashCodeAs(b.merge(a));
      assertThat(a.merge(b).version())
          .as("seed %d", seed)
          .isGreaterThanOrEqualTo(Math.max(a.version(), b.version()));
    }
  }

  @Test
  void concurrentChangesAreBothKept() {
    Ring here = INITIAL.withMember(node(5, 1));
    Ring there =
        INITIAL
            .withReplicaSets(new ReplicaSet(3, 2, List.of(new NodeId("n1"))))
            .withMember(node(6, 1));
    Ring merged = here.merge(there);
    assertThat(merged.members()).containsKeys(new NodeId("n5"), new NodeId("n6"));
    assertThat(merged.replicaSetOf(3).epoch()).isEqualTo(2);
    assertThat(merged.version()).isEqualTo(INITIAL.version() + 3);
  }

  @Test
  void mergingAnOlderRingDoesNotRestoreARemovedNode() {
    Ring removed = INITIAL.withoutMember(new NodeId("n1"));
    assertThat(INITIAL.merge(removed).members()).doesNotContainKey(new NodeId("n1"));
    assertThat(removed.merge(INITIAL)).isEqualTo(removed);
  }

  @Test
  void nodeRemovalWinsOverAConcurrentWeightChange() {
    Ring removed = INITIAL.withoutMember(new NodeId("n1"));
    Ring heavier = INITIAL.withMember(node(1, 5));
    assertThat(removed.merge(heavier).members()).doesNotContainKey(new NodeId("n1"));
  }

  @Test
  void concurrentChangesToANodeTakePrecedenceInTheOrderRemoveLeaveUpdate() {
    NodeId n1 = new NodeId("n1");
    Ring leaving = INITIAL.withLeaving(n1);
    Ring heavier = INITIAL.withMember(node(1, 5));
    assertThat(leaving.merge(heavier).isLeaving(n1)).isTrue();
    assertThat(leaving.merge(INITIAL.withoutMember(n1)).isRemoved(n1)).isTrue();
  }

  @Test
  void mergeRejectsARingWithADifferentIdOrReplicationFactor() {
    Ring other = Ring.create("r2", INITIAL.members().values(), 16, 3);
    assertThat(INITIAL.isSameRing(other)).isFalse();
    assertThatThrownBy(() -> INITIAL.merge(other))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("ring r1 (Q=16, N=3) cannot be merged with ring r2 (Q=16, N=3)");
    Ring fewerReplicas = Ring.create("r1", INITIAL.members().values(), 16, 2);
    assertThat(INITIAL.isSameRing(fewerReplicas)).isFalse();
  }
}
