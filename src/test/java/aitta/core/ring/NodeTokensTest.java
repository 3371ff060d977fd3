package aitta.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import java.util.BitSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class NodeTokensTest {
  @Test
  void nodeGivesEveryRangeADistinctPreferenceRank() {
    RandomGenerator random = RandomMembers.random(1);
    for (int ranges = 16; ranges <= 65_536; ranges *= 2) {
      for (int i = 0; i < 5; i++) {
        NodeTokens tokens = new NodeTokens(RandomMembers.randomId(random), ranges);
        BitSet numbers = new BitSet();
        for (int range = 0; range < ranges; range++) {
          numbers.set(tokens.rank(range));
        }
        assertThat(numbers.cardinality()).isEqualTo(ranges);
        assertThat(numbers.length()).isEqualTo(ranges);
      }
    }
  }

  @Test
  void nodesWithSimilarNamesHaveUnrelatedTokens() {
    // If two nodes are independent, their 64 lowest-ranked ranges out of 1024 have about 64 × 64 /
    // 1024 = 4 ranges in common.
    double common = 0;
    for (int node = 0; node < 200; node++) {
      NodeTokens one = new NodeTokens(new NodeId("node-" + node), 1024);
      NodeTokens next = new NodeTokens(new NodeId("node-" + (node + 1)), 1024);
      for (int range = 0; range < 1024; range++) {
        common += one.rank(range) < 64 && next.rank(range) < 64 ? 1 : 0;
      }
    }
    assertThat(common / 200).isBetween(3.5, 4.5);
  }

  @Test
  void nodeWithThreeTimesTheWeightWinsThreeTimesAsManyRanges() {
    NodeTokens light = new NodeTokens(new NodeId("light"), 65_536);
    NodeTokens heavy = new NodeTokens(new NodeId("heavy"), 65_536);
    int won = 0;
    for (int range = 0; range < 65_536; range++) {
      double toHeavy = NodeTokens.distance(heavy.scaledRank(range), 3);
      won += toHeavy < NodeTokens.distance(light.scaledRank(range), 1) ? 1 : 0;
    }
    assertThat(won / 65_536.0).isBetween(0.74, 0.76);
  }
}
