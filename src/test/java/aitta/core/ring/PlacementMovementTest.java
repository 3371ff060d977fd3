package aitta.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Measures how many replicas move when one node joins or leaves, relative to the minimum. The
 * results are in the table of the package documentation.
 */
@Tag("extended")
class PlacementMovementTest {
  private static final int SEEDS = 20;

  /**
   * The mean and the worst number of replicas moved by a join or leave, relative to the minimum.
   */
  private record Moved(double mean, double worst) {}

  @ParameterizedTest(name = "{0} nodes, Q={1}, N={2}: mean {3}, worst {4}")
  @CsvSource({
    // About 20 ranges per node. This is the hardest case, because rounding matters most.
    "  3,  128, 3, 1.05, 1.15",
    "  5,  128, 3, 1.10, 1.25",
    "  6,  128, 3, 1.10, 1.25",
    " 12,  256, 3, 1.15, 1.25",
    " 25,  512, 3, 1.20, 1.35",
    " 50, 1024, 3, 1.25, 1.50",
    " 50, 1024, 5, 1.15, 1.25",
    // More ranges per node.
    "  6,  512, 3, 1.05, 1.15",
    " 16, 1024, 3, 1.10, 1.15",
    " 25, 4096, 3, 1.05, 1.10",
    // With N = 1 or 2, a node holds only 20 or 40 replicas, so its load bound allows at most 2
    // more.
    "  6,  128, 2, 1.15, 1.30",
    "  6,  128, 1, 1.30, 1.60",
    " 25,  512, 2, 1.30, 1.50",
    " 25,  512, 1, 1.75, 2.25",
  })
  void addingOrRemovingANodeMovesNearlyTheMinimumNumberOfReplicas(
      int count, int ranges, int replicas, double mean, double worst) {
    Moved moved = measure(ranges, replicas, random -> RandomMembers.equal(count + 1, 1, random));
    assertWithin(moved, mean, worst);
  }

  @ParameterizedTest(name = "{0} nodes of weights 0.7 to 1.3, Q={1}, N={2}: mean {3}, worst {4}")
  @CsvSource({
    "  6,  128, 3, 1.10, 1.25",
    " 12,  256, 3, 1.15, 1.30",
    " 25,  512, 3, 1.20, 1.40",
    " 16, 1024, 3, 1.10, 1.15",
  })
  void movementStaysNearTheMinimumWithMildlyUnevenWeights(
      int count, int ranges, int replicas, double mean, double worst) {
    Moved moved = measure(ranges, replicas, random -> RandomMembers.mild(count + 1, random));
    assertWithin(moved, mean, worst);
  }

  @ParameterizedTest(name = "{0} nodes in {1} zones, Q={2}, N={3}: mean {4}, worst {5}")
  @CsvSource({
    "  3,  3,  128, 3, 1.05, 1.10", // The joining node shares a zone with one other node.
    "  6,  3,  128, 3, 1.10, 1.25",
    " 12,  3,  256, 3, 1.15, 1.30",
    "  6,  2,  128, 3, 1.20, 1.35",
    " 12,  2,  256, 3, 1.20, 1.35",
    " 12, 13,  256, 3, 1.15, 1.25", // Each node has its own zone.
    " 12,  4,  256, 3, 1.35, 1.55", // The joining node enlarges its zone by a third.
    " 48,  4, 4096, 3, 1.20, 1.30",
  })
  void movementStaysNearTheMinimumWithBalancedZones(
      int count, int zones, int ranges, int replicas, double mean, double worst) {
    Moved moved =
        measure(ranges, replicas, random -> RandomMembers.equal(count + 1, zones, random));
    assertWithin(moved, mean, worst);
  }

  private interface Choice {
    List<RingMember> members(RandomGenerator random);
  }

  /** Measures the join and the leave of the last member. */
  private static Moved measure(int ranges, int replicas, Choice choice) {
    double sum = 0;
    double worst = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      List<RingMember> with = choice.members(RandomMembers.random(seed));
      RingMember last = with.get(with.size() - 1);
      List<RingMember> without = new ArrayList<>(with.subList(0, with.size() - 1));
      List<List<NodeId>> before = Placement.owners(without, ranges, replicas);
      List<List<NodeId>> after = Placement.owners(with, ranges, replicas);
      long replicasOfLast = after.stream().filter(list -> list.contains(last.id())).count();
      double join = gained(before, after) / (double) replicasOfLast;
      double leave = gained(after, before) / (double) replicasOfLast;
      sum += join + leave;
      worst = Math.max(worst, Math.max(join, leave));
    }
    return new Moved(sum / (2 * SEEDS), worst);
  }

  private static int gained(List<List<NodeId>> from, List<List<NodeId>> to) {
    int gained = 0;
    for (int range = 0; range < from.size(); range++) {
      Set<NodeId> fresh = new HashSet<>(to.get(range));
      fresh.removeAll(from.get(range));
      gained += fresh.size();
    }
    return gained;
  }

  private static void assertWithin(Moved moved, double mean, double worst) {
    String measured =
        String.format(Locale.ROOT, "mean %.3f, worst %.3f", moved.mean(), moved.worst());
    assertThat(moved.mean()).as(measured).isLessThanOrEqualTo(mean);
    assertThat(moved.worst()).as(measured).isLessThanOrEqualTo(worst);
  }
}
