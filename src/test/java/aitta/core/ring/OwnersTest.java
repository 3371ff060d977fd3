package aitta.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnersTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");

  private Ring ring =
      Ring.create("ring", List.of(new RingMember(A, "z", 1), new RingMember(B, "z", 1)), 16, 1);
  private final Owners owners = new Owners(A, () -> ring, node -> true);
  private final List<ReplicaSet> news = new ArrayList<>();

  @Test
  void newReplicaSetLearnedDirectlyTakesEffectBeforeGossipDeliversIt() {
    owners.setListener(news::add);
    ReplicaSet next = new ReplicaSet(3, 2, List.of(A, B));
    owners.learn(next);
    assertThat(owners.replicaSet(3)).isEqualTo(next);
    assertThat(owners.replicaSet(4)).isEqualTo(ring.replicaSetOf(4));
    assertThat(news).containsExactly(next);
    assertThat(owners.learnedCount()).isEqualTo(1);
  }

  @Test
  void duplicateOrOlderReplicaSetIsIgnored() {
    owners.setListener(news::add);
    ReplicaSet third = new ReplicaSet(3, 3, List.of(B));
    owners.learn(third);
    owners.learn(third);
    owners.learn(new ReplicaSet(3, 2, List.of(A)));
    owners.learn(ring.replicaSetOf(5));
    assertThat(owners.replicaSet(3)).isEqualTo(third);
    assertThat(news).containsExactly(third);
  }

  @Test
  void newerReplicaSetFromGossipOverridesOneThatWasLearnedDirectly() {
    owners.learn(new ReplicaSet(3, 2, List.of(A)));
    ReplicaSet newest = new ReplicaSet(3, 5, List.of(B));
    ring = ring.withReplicaSets(newest);
    assertThat(owners.replicaSet(3)).isEqualTo(newest);
  }

  @Test
  void ownerLearnsOnlyFromTheRingThatItWasDroppedByForce() {
    int range = ring.rangesOwnedBy(A).get(0);
    owners.learn(DeparturePlan.removedByForce(ring, A).replicaSetOf(range));
    assertThat(owners.owns(range)).isTrue();
  }

  @Test
  void replicaSetOfAnUnknownRangeIsIgnored() {
    owners.learn(new ReplicaSet(16, 2, List.of(A)));
    assertThat(owners.learnedCount()).isZero();
  }
}
