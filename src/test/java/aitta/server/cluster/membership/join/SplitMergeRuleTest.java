package aitta.server.cluster.membership.join;

import static aitta.server.cluster.membership.MembershipSamples.gone;
import static aitta.server.cluster.membership.MembershipSamples.id;
import static aitta.server.cluster.membership.MembershipSamples.ids;
import static aitta.server.cluster.membership.MembershipSamples.joined;
import static aitta.server.cluster.membership.MembershipSamples.up;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.server.cluster.membership.MembershipSamples;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import aitta.server.cluster.membership.join.SplitMergeRule.Side;
import aitta.server.cluster.membership.view.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SplitMergeRuleTest {
  private static Side side(boolean hasRing, int... numbers) {
    return new Side(hasRing, List.copyOf(ids(numbers)));
  }

  @Test
  void smallerClusterDissolvesWhenTwoSplitClustersMerge() {
    assertThat(SplitMergeRule.loses(side(true, 1), side(true, 2, 3))).isTrue();
    assertThat(SplitMergeRule.loses(side(true, 2, 3), side(true, 1))).isFalse();
  }

  @Test
  void lowestNodeIdBreaksTiesBetweenClustersOfEqualSize() {
    assertThat(SplitMergeRule.loses(side(true, 2), side(true, 1))).isTrue();
    assertThat(SplitMergeRule.loses(side(true, 1, 4), side(true, 2, 3))).isFalse();
  }

  @Test
  void clusterWithoutAHashRingLosesTheMergeEvenIfItIsLarger() {
    assertThat(SplitMergeRule.loses(side(false, 1, 2, 3), side(true, 4))).isTrue();
    assertThat(SplitMergeRule.loses(side(true, 4), side(false, 1, 2, 3))).isFalse();
  }

  @Test
  void clusterSizeCountsOnlyReachableNodes() {
    assertThat(Side.of(joined(2, "r", gone(1), up(2), up(3))).nodes())
        .containsExactly(id(2), id(3));
  }

  @Test
  void exactlyOneOfTwoSplitClustersIsChosenToDissolve() {
    Random random = new Random(7);
    for (int round = 0; round < 500; round++) {
      TreeSet<NodeId> one = new TreeSet<>();
      TreeSet<NodeId> other = new TreeSet<>();
      for (int node = 1; node <= 6; node++) {
        (random.nextBoolean() ? one : other).add(id(node));
      }
      if (!one.isEmpty() && !other.isEmpty()) {
        Side a = new Side(random.nextBoolean(), new ArrayList<>(one));
        Side b = new Side(random.nextBoolean(), new ArrayList<>(other));
        assertThat(SplitMergeRule.loses(a, b))
            .as("%s and %s", a, b)
            .isNotEqualTo(SplitMergeRule.loses(b, a));
      }
    }
  }

  @Test
  void partitionedNodesThatShareOneMemberListAreNotTreatedAsSeparateClusters() {
    NodeStatus here = joined(1, "r", up(1), gone(2));
    NodeStatus there = joined(2, "r", gone(1), up(2));
    assertThat(SplitMergeRule.isSplit(here, there)).isFalse();
  }

  @Test
  void splitIsDetectedWhenARestartedNodeHasFormedItsOwnCluster() {
    NodeStatus here = joined(1, "r", up(1), gone(2));
    NodeStatus restarted =
        new NodeStatus(
            MembershipSamples.COMPAT,
            MembershipSamples.roles(2, 2, "r"),
            MembershipSamples.at(2),
            22,
            true,
            "r",
            ids(1, 2),
            new TreeMap<>(),
            DirectoryClaims.NONE,
            List.of(),
            FeatureLevel.FIRST);
    assertThat(SplitMergeRule.isSplit(here, restarted)).isTrue();
    assertThat(SplitMergeRule.isSplit(here, MembershipSamples.alone(2, "r"))).isFalse();
  }

  @Test
  void nodesLeaveTheDissolvingClusterInIdOrder() {
    assertThat(SplitMergeRule.movesNext(id(2), side(true, 2, 3))).isTrue();
    assertThat(SplitMergeRule.movesNext(id(3), side(true, 2, 3))).isFalse();
  }
}
