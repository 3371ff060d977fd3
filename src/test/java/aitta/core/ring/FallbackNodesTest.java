package aitta.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class FallbackNodesTest {
  private static Ring ring(int nodes, int zones, long seed) {
    return Ring.create("r", RandomMembers.equal(nodes, zones, RandomMembers.random(seed)), 128, 3);
  }

  private static Set<NodeId> someOf(Ring ring, RandomGenerator random) {
    return ring.members().keySet().stream()
        .filter(node -> random.nextInt(3) == 0)
        .collect(Collectors.toSet());
  }

  @Test
  void allLiveNodesThatDoNotOwnTheRangeAreFallbacks() {
    for (long seed = 0; seed < 50; seed++) {
      RandomGenerator random = RandomMembers.random(seed);
      Ring ring = ring(1 + random.nextInt(12), 1 + random.nextInt(4), seed);
      Set<NodeId> down = someOf(ring, random);
      int range = random.nextInt(128);
      Set<NodeId> expected = new HashSet<>(ring.members().keySet());
      expected.removeAll(down);
      expected.removeAll(ring.replicaSetOf(range).owners());
      assertThat(ring.fallbacks(ring.replicaSetOf(range), down))
          .as("seed %d", seed)
          .containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  @Test
  void fallbackOrderPrefersZonesThatHaveNoReachableReplica() {
    for (long seed = 0; seed < 50; seed++) {
      RandomGenerator random = RandomMembers.random(seed);
      Ring ring = ring(12, 5, seed);
      Set<NodeId> down = someOf(ring, random);
      for (int range = 0; range < 128; range++) {
        Set<String> taken = new HashSet<>();
        for (NodeId owner : ring.replicaSetOf(range).owners()) {
          if (!down.contains(owner)) {
            taken.add(ring.members().get(owner).zone());
          }
        }
        boolean shared = false;
        Set<String> seen = new HashSet<>();
        for (NodeId node : ring.fallbacks(ring.replicaSetOf(range), down)) {
          String zone = ring.members().get(node).zone();
          assertThat(shared && !taken.contains(zone)).as("seed %d range %d", seed, range).isFalse();
          shared = taken.contains(zone);
          seen.add(zone);
        }
        assertThat(seen).as("seed %d range %d", seed, range).isNotEmpty();
      }
    }
  }

  @Test
  void theFirstFallbacksAreInDifferentZones() {
    Ring ring = ring(20, 5, 3);
    for (int range = 0; range < 128; range++) {
      // All three owners are down.
      Set<NodeId> down = new HashSet<>(ring.replicaSetOf(range).owners());
      List<NodeId> fallbacks = ring.fallbacks(ring.replicaSetOf(range), down);
      assertThat(fallbacks.subList(0, 5).stream().map(n -> ring.members().get(n).zone()).distinct())
          .hasSize(5);
    }
  }

  @Test
  void fallbackLoadForADeadNodeIsSpreadOverAllOtherNodes() {
    Ring ring = Ring.create("r", RandomMembers.equal(12, 1, RandomMembers.random(4)), 1024, 3);
    NodeId dead = ring.members().keySet().iterator().next();
    List<Integer> ranges = ring.rangesOwnedBy(dead);
    Map<NodeId, Integer> taken = new HashMap<>();
    for (int range : ranges) {
      taken.merge(ring.fallbacks(ring.replicaSetOf(range), Set.of(dead)).get(0), 1, Integer::sum);
    }
    double even = ranges.size() / 11.0;
    assertThat(taken).hasSize(11);
    assertThat((double) Collections.max(taken.values())).isLessThan(2 * even);
  }

  @Test
  void fallbacksAreComputedFromTheGivenReplicaSetEvenIfTheRingIsStale() {
    Ring ring = ring(12, 3, 8);
    for (ReplicaSet replicaSet : ring.replicaSets()) {
      List<NodeId> others = ring.fallbacks(replicaSet, Set.of());
      ReplicaSet newer = new ReplicaSet(replicaSet.range(), 2, others.subList(0, 3));
      assertThat(ring.fallbacks(newer, Set.of()))
          .isEqualTo(ring.withReplicaSets(newer).fallbacks(newer, Set.of()))
          .doesNotContainAnyElementsOf(newer.owners())
          .containsAll(replicaSet.owners());
    }
  }

  @Test
  void everyNodeComputesTheSameFallbackOrder() {
    List<RingMember> members = RandomMembers.wild(30, RandomMembers.random(5));
    List<RingMember> shuffled = new ArrayList<>(members);
    Collections.shuffle(shuffled, new Random(5));
    Ring here = Ring.create("r", members, 128, 3);
    Ring there = RingFormat.decode(RingFormat.encode(Ring.create("r", shuffled, 128, 3)));
    Set<NodeId> down = Set.of(members.get(0).id(), members.get(1).id());
    for (int range = 0; range < 128; range++) {
      assertThat(here.fallbacks(here.replicaSetOf(range), down))
          .isEqualTo(there.fallbacks(there.replicaSetOf(range), down));
    }
  }

  @Test
  void downNodeDoesNotChangeTheOrderOfTheRemainingFallbacks() {
    Ring ring = ring(12, 1, 6);
    for (int range = 0; range < 128; range++) {
      List<NodeId> all = ring.fallbacks(ring.replicaSetOf(range), Set.of());
      List<NodeId> without = new ArrayList<>(all);
      NodeId dead = without.remove(0);
      assertThat(ring.fallbacks(ring.replicaSetOf(range), Set.of(dead))).isEqualTo(without);
    }
  }

  @Test
  void nodesThatAreLeavingTheClusterComeLastInTheFallbackOrder() {
    Ring ring = Ring.create("r", RandomMembers.equal(8, 4, RandomMembers.random(3)), 128, 3);
    for (int range = 0; range < 128; range++) {
      List<NodeId> all = ring.fallbacks(ring.replicaSetOf(range), Set.of());
      NodeId first = all.get(0);
      List<NodeId> moved = new ArrayList<>(all.subList(1, all.size()));
      moved.add(first);
      assertThat(ring.withLeaving(first).fallbacks(ring.replicaSetOf(range), Set.of()))
          .isEqualTo(moved);
    }
  }

  @Test
  void nodeInTheSameZoneAsARemovedOwnerComesLastInTheFallbackOrder() {
    Ring ring = ring(5, 5, 7);
    NodeId owner = ring.replicaSetOf(0).primary();
    NodeId other = ring.fallbacks(ring.replicaSetOf(0), Set.of()).get(0);
    assertThat(ring.withoutMember(other).fallbacks(ring.replicaSetOf(0), Set.of()))
        .doesNotContain(other)
        .hasSize(1);
    RingMember neighbour =
        new RingMember(new NodeId("neighbour"), ring.members().get(owner).zone(), 100);
    assertThat(
            ring.withoutMember(owner)
                .withMember(neighbour)
                .fallbacks(ring.replicaSetOf(0), Set.of()))
        .hasSize(3)
        .endsWith(neighbour.id());
  }
}
