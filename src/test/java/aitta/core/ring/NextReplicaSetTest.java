package aitta.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NextReplicaSetTest {
  private static List<NodeId> nodes(String... ids) {
    return Stream.of(ids).map(NodeId::new).toList();
  }

  private static List<NodeId> next(List<NodeId> owners, List<NodeId> target, String... gone) {
    return NextReplicaSet.towards(
            new ReplicaSet(0, 1, owners), target, Set.copyOf(nodes(gone)), node -> "")
        .map(ReplicaSet::owners)
        .orElse(List.of());
  }

  @Test
  void eachReconfigurationStepAddsReplacesOrRemovesAtMostOneReplica() {
    assertThat(next(nodes("a", "b"), nodes("c", "a", "d"), "b")).isEqualTo(nodes("a", "c"));
    assertThat(next(nodes("a", "b"), nodes("c", "a", "d"))).isEqualTo(nodes("a", "b", "c"));
    assertThat(next(nodes("a", "b", "e"), nodes("a", "c", "b"))).isEqualTo(nodes("a", "b", "c"));
    assertThat(next(nodes("a", "b", "e"), nodes("a", "b"))).isEqualTo(nodes("a", "b"));
    assertThat(next(nodes("a", "b"), nodes("b", "a"))).isEqualTo(nodes("b", "a"));
    assertThat(next(nodes("a", "b"), nodes("a", "b"))).isEmpty();
  }

  @Test
  void soleOwnerStaysUntilAnotherOwnerHasItsData() {
    assertThat(next(nodes("a"), nodes("b"))).isEqualTo(nodes("a", "b"));
    assertThat(next(nodes("a", "b"), nodes("b"))).isEqualTo(nodes("b"));
  }

  @Test
  void repeatedReconfigurationStepsAlwaysReachTheDesiredReplicaSet() {
    Random random = new Random(20261127);
    List<NodeId> all = new ArrayList<>(nodes("a", "b", "c", "d", "e", "f", "g"));
    for (int run = 0; run < 500; run++) {
      Collections.shuffle(all, random);
      List<NodeId> from = List.copyOf(all.subList(0, 1 + random.nextInt(4)));
      Collections.shuffle(all, random);
      List<NodeId> target = List.copyOf(all.subList(0, 1 + random.nextInt(4)));
      ReplicaSet replicaSet = new ReplicaSet(0, 1, from);
      Optional<ReplicaSet> next = NextReplicaSet.towards(replicaSet, target, Set.of(), node -> "");
      while (next.isPresent()) {
        assertThat(NextReplicaSet.isStep(replicaSet, next.get()))
            .as("%s to %s", replicaSet, next)
            .isTrue();
        replicaSet = next.get();
        assertThat(replicaSet.epoch()).as("from %s to %s", from, target).isLessThan(12);
        next = NextReplicaSet.towards(replicaSet, target, Set.of(), node -> "");
      }
      assertThat(replicaSet.owners()).isEqualTo(target);
    }
  }

  @Test
  void growthFromOneOwnerEndsWithAnEpochThatNeedsBothOwners() {
    List<NodeId> both = nodes("a", "b");
    ReplicaSet grown = new ReplicaSet(0, 2, both, nodes("a"));
    ReplicaSet last = NextReplicaSet.unchanged(grown);
    assertThat(NextReplicaSet.towards(grown, both, Set.of(), node -> "")).contains(last);
    assertThat(NextReplicaSet.towards(last, both, Set.of(), node -> "")).isEmpty();
  }
}
