package aitta.core.ring;

import java.util.Arrays;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;

/**
 * Computes how many replicas each node should hold (its share) and may hold at most (its bound).
 *
 * <p>A ring of Q ranges has Q × n replicas, where n = min(N, number of nodes). A node's fair share
 * is proportional to its weight but capped at Q, and any excess is distributed over the other nodes
 * by weight.
 *
 * <p>Zone constraints can make fair shares impossible. With at least n zones, no zone may hold a
 * range twice. With fewer zones, every zone must hold every range. Replicas are therefore first
 * divided among the zones within these limits, and then within each zone by weight.
 *
 * <p>Availability takes precedence over balance, so the bound is the first of these that satisfies
 * the zone constraints:
 *
 * <ol>
 *   <li>1.05 × the fair share;
 *   <li>1.06 × the fair share, but at least the fair share plus one range;
 *   <li>1.05 × the share that results from dividing the replicas by zone.
 * </ol>
 */
final class FairShares {
  /** Tolerance for rounding errors in a sum of shares. */
  private static final double EPSILON = 1e-6;

  /** The number of bisection steps, which is enough to exhaust the precision of a double. */
  private static final int HALVINGS = 120;

  private final int ranges;
  private final int wanted;
  private final int extras;
  private final int[] zones;
  private final double[] shares;
  private final double[] zoneShares;
  private final int[] bounds;

  /**
   * Computes the shares and bounds of all nodes.
   *
   * @param wanted the number of owners per range, at most the number of nodes
   * @param zones the zone of each node, numbered from 0 without gaps
   */
  FairShares(int ranges, int wanted, double[] weights, int[] zones) {
    int zoneCount = count(zones);
    this.ranges = ranges;
    this.wanted = wanted;
    this.extras = wanted - Math.min(wanted, zoneCount);
    this.zones = zones;
    double[] fair = among(weights, (double) ranges * wanted);
    this.zoneShares = amongZones(fair, zoneCount);
    this.shares = withinZones(weights);
    this.bounds = chooseBounds(fair);
  }

  /**
   * Returns the number of owners per range minus the number of zones that they must span. For
   * example, three owners in two zones give 1. With enough zones the result is 0.
   */
  int extras() {
    return extras;
  }

  /**
   * Returns the maximum number of ranges of each node. The bounds suffice to place all ranges under
   * the zone constraints.
   */
  int[] bounds() {
    return bounds.clone();
  }

  /**
   * Returns the number of ranges that the node should own, taking zone constraints into account.
   */
  double share(int node) {
    return shares[node];
  }

  /**
   * Returns the {@linkplain PlacementRates placement rate} of each node, chosen so that the node
   * gets about its share of the ranges.
   */
  double[] rates() {
    double[] parts = Arrays.stream(shares).map(share -> share / ranges).toArray();
    return PlacementRates.of(parts, zones, wanted, extras == 0);
  }

  /** Returns the number of zones, given the zone of each node, numbered from 0 without gaps. */
  static int count(int[] zones) {
    return Arrays.stream(zones).max().orElse(-1) + 1;
  }

  private double[] among(double[] weights, double replicaCount) {
    double[] most = new double[weights.length];
    Arrays.fill(most, ranges);
    return proportional(weights, new double[weights.length], most, replicaCount);
  }

  private double[] amongZones(double[] fair, int zoneCount) {
    double[] sums = new double[zoneCount];
    double[] least = new double[zoneCount];
    double[] most = new double[zoneCount];
    for (int v = 0; v < fair.length; v++) {
      int z = zones[v];
      sums[z] += fair[v];
      least[z] = extras > 0 ? ranges : 0;
      most[z] = Math.min(most[z] + ranges, (double) ranges * (extras + 1));
    }
    return proportional(sums, least, most, (double) ranges * wanted);
  }

  private double[] withinZones(double[] weights) {
    double[] result = new double[weights.length];
    for (int z = 0; z < zoneShares.length; z++) {
      int zone = z;
      int[] nodes = IntStream.range(0, zones.length).filter(v -> zones[v] == zone).toArray();
      double[] inZone =
          among(Arrays.stream(nodes).mapToDouble(v -> weights[v]).toArray(), zoneShares[z]);
      for (int i = 0; i < nodes.length; i++) {
        result[nodes[i]] = inZone[i];
      }
    }
    return result;
  }

  private int[] chooseBounds(double[] fair) {
    int[] tight = bounds(fair, share -> Math.max(Math.ceil(share - EPSILON), 1.05 * share));
    if (suffice(tight)) {
      return tight;
    }
    int[] loose = bounds(fair, share -> Math.max(share + 1, 1.06 * share));
    if (suffice(loose)) {
      return loose;
    }
    return bounds(shares, share -> Math.max(Math.ceil(share - EPSILON), 1.05 * share));
  }

  private int[] bounds(double[] from, DoubleUnaryOperator bound) {
    int[] result = new int[from.length];
    for (int v = 0; v < result.length; v++) {
      result[v] = (int) Math.min(ranges, Math.floor(bound.applyAsDouble(from[v]) + EPSILON));
    }
    return result;
  }

  /**
   * Returns whether the nodes' load bounds suffice to place all ranges under the zone constraints.
   *
   * <p>It is enough to check the sum of the bounds in each zone. Placement is a flow problem in
   * which all ranges have the same constraints. Spreading each zone's capacity evenly over the
   * ranges gives a fractional solution, and by the integral flow theorem an integer solution then
   * exists too.
   */
  private boolean suffice(int[] bounds) {
    long[] perZone = new long[zoneShares.length];
    for (int v = 0; v < bounds.length; v++) {
      perZone[zones[v]] += bounds[v];
    }
    long replicaCount = 0;
    for (long sum : perZone) {
      if (extras > 0 && sum < ranges) {
        return false;
      }
      replicaCount += Math.min(sum, (long) ranges * (extras + 1));
    }
    return replicaCount >= (long) ranges * wanted;
  }

  /**
   * Finds by bisection a level at which the shares {@code level × weight}, each clamped between
   * {@code least} and {@code most}, add up to {@code total} or come as close as the bounds allow.
   *
   * @param weights positive weights
   * @return the shares in the order of the weights; the result is deterministic to the last bit
   */
  private static double[] proportional(
      double[] weights, double[] least, double[] most, double total) {
    double low = 0;
    double high = 0;
    for (int i = 0; i < weights.length; i++) {
      high = Math.max(high, most[i] / weights[i]);
    }
    double[] shares = new double[weights.length];
    for (int i = 0; i < HALVINGS; i++) {
      double level = (low + high) / 2;
      if (fill(shares, weights, least, most, level) < total) {
        low = level;
      } else {
        high = level;
      }
    }
    fill(shares, weights, least, most, high);
    return shares;
  }

  private static double fill(
      double[] shares, double[] weights, double[] least, double[] most, double level) {
    double sum = 0;
    for (int i = 0; i < weights.length; i++) {
      shares[i] = Math.max(least[i], Math.min(most[i], level * weights[i]));
      sum += shares[i];
    }
    return sum;
  }
}
