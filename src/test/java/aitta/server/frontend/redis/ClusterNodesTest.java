package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.model.Spread;
import aitta.server.support.config.HostPort;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how keys map to hash slots, and how hash slots are assigned to nodes. */
class ClusterNodesTest {
  private static final HostPort SOMEWHERE = new HostPort("127.0.0.1", 1);

  @ParameterizedTest
  @CsvSource({"123456789, 12739", "foo, 12182", "'', 0", "{foo}.a, 12182", "a{foo}{b}, 12182"})
  void keysHashToTheSameSlotsAsInRedis(String key, int slot) {
    assertThat(slotOf(key)).isEqualTo(slot);
  }

  @Test
  void emptyOrUnclosedBracesAreNotAHashTag() {
    assertThat(slotOf("{}foo")).isNotEqualTo(slotOf("{}bar"));
    assertThat(slotOf("{foo")).isNotEqualTo(slotOf("foo"));
    assertThat(slotOf("a{{b}}c")).isEqualTo(slotOf("{b"));
  }

  private static int slotOf(String key) {
    return Spread.slotOf(key.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void redisHashSlotsAreSpreadEvenlyOverNodes() {
    for (int count = 1; count <= 100; count++) {
      List<Integer> slotCounts = slotCounts(ownersOf(nodes(count), nodes(count)));
      assertThat(slotCounts).hasSize(count);
      assertThat(Collections.max(slotCounts) - Collections.min(slotCounts)).isLessThanOrEqualTo(1);
    }
  }

  @Test
  void onlyTheHashSlotsOfAnUnreachableNodeAreReassigned() {
    Random random = new Random();
    long seed = Long.getLong("aitta.seed", random.nextLong());
    random.setSeed(seed);
    for (int round = 0; round < 2; round++) {
      List<NodeId> all = nodes(1 + random.nextInt(30));
      List<NodeId> open = new ArrayList<>(all);
      Collections.shuffle(open, random);
      List<NodeId> before = ownersOf(all, open);
      while (open.size() > 1) {
        NodeId gone = open.remove(0);
        List<NodeId> after = ownersOf(all, open);
        List<NodeId> earlier = before;
        assertThat(
                IntStream.range(0, ClusterNodes.SLOTS)
                    .filter(slot -> !earlier.get(slot).equals(gone))
                    .filter(slot -> after.get(slot) != earlier.get(slot)))
            .as("-Daitta.seed=%d", seed)
            .isEmpty();
        List<Integer> slotCounts = slotCounts(after);
        assertThat(Collections.max(slotCounts))
            .as("-Daitta.seed=%d, %d of %d nodes", seed, open.size(), all.size())
            .isLessThanOrEqualTo(ClusterNodes.SLOTS / open.size() * 3 / 2 + 1);
        before = after;
      }
    }
  }

  @Test
  void redisHashSlotsAreAssignedToTheRaftLeaderOfTheirKeyRange() {
    NodeId one = new NodeId("n1");
    NodeId other = new NodeId("n2");
    List<NodeId> leaders = List.of(other, new NodeId("n3"), one, one); // n3 is unreachable
    ClusterNodes nodes =
        new ClusterNodes(
            one, List.of(one, other), Map.of(one, SOMEWHERE, other, SOMEWHERE), leaders);
    assertThat(nodes.slots())
        .containsExactly(
            new ClusterNodes.Slots(0, 4095, other), new ClusterNodes.Slots(4096, 16_383, one));
    assertThat(nodes.ownRanges()).containsExactly(0, 4096);
  }

  @Test
  void nodeThatLeadsNoRaftGroupIsStillAssignedOneRedisHashSlot() {
    NodeId idle = new NodeId("n1");
    NodeId leader = new NodeId("n2");
    Map<NodeId, HostPort> open = Map.of(idle, SOMEWHERE, leader, SOMEWHERE);
    List<NodeId> all = List.of(idle, leader);
    ClusterNodes atLeader = new ClusterNodes(leader, all, open, List.of(leader, leader));
    assertThat(atLeader.slots())
        .containsExactly(
            new ClusterNodes.Slots(0, 0, idle), new ClusterNodes.Slots(1, 16_383, leader));
  }

  private static List<Integer> slotCounts(List<NodeId> owners) {
    Map<NodeId, Integer> slotCounts = new HashMap<>();
    owners.forEach(node -> slotCounts.merge(node, 1, Integer::sum));
    return List.copyOf(slotCounts.values());
  }

  private static List<NodeId> nodes(int count) {
    return IntStream.range(0, count).mapToObj(i -> new NodeId("n" + i)).toList();
  }

  /**
   * Returns the node of each slot. The nodes are shuffled first, since their order must not matter.
   */
  private static List<NodeId> ownersOf(List<NodeId> all, List<NodeId> open) {
    Map<NodeId, HostPort> addresses = new HashMap<>();
    open.forEach(node -> addresses.put(node, SOMEWHERE));
    List<NodeId> shuffled = new ArrayList<>(all);
    Collections.shuffle(shuffled);
    List<NodeId> owners = new ArrayList<>();
    for (ClusterNodes.Slots some :
        new ClusterNodes(open.get(0), shuffled, addresses, List.of()).slots()) {
      assertThat(some.first()).isEqualTo(owners.size());
      owners.addAll(Collections.nCopies(some.last() - some.first() + 1, some.node()));
    }
    assertThat(owners).hasSize(ClusterNodes.SLOTS);
    return owners;
  }
}
