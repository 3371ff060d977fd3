package aitta.core.ring;

import java.util.Arrays;

/**
 * The candidate owners of each range, nearest first. The <em>distance</em> from a range to a node
 * is a pseudo-random score, as in rendezvous hashing; see {@link NodeTokens#distance}.
 *
 * <p>Only nodes within a maximum distance (the horizon) are considered. The horizon is chosen so
 * that a range has several times as many candidates as it needs owners. The computation costs one
 * cheap hash per node and range.
 */
final class Candidates {
  private final int[][] nodes;
  private final double[][] distances;
  private final int[] met;

  private Candidates(int ranges) {
    nodes = new int[ranges][8];
    distances = new double[ranges][8];
    met = new int[ranges];
  }

  /**
   * Computes the candidates of all ranges.
   *
   * @param rates the placement rate of each node, see {@link PlacementRates}; the rates add up to
   *     at least {@code wanted}
   * @param wanted the number of owners per range
   * @param extras the number of owners per range minus the number of zones that they must span
   */
  static Candidates of(
      NodeTokens[] tokens, double[] rates, int[] zones, int ranges, int wanted, int extras) {
    Candidates candidates = new Candidates(ranges);
    double[] zoneRates = new double[FairShares.count(zones)];
    for (int node = 0; node < rates.length; node++) {
      zoneRates[zones[node]] += rates[node];
    }
    for (int node = 0; node < rates.length; node++) {
      // The expected number of tokens within the horizon of a range is about rate × horizon.
      double horizon =
          Math.min((16 + 4.0 * wanted) / wanted, (16 + 8.0 * extras) / zoneRates[zones[node]]);
      candidates.addAll(node, tokens[node], rates[node], horizon);
    }
    return candidates;
  }

  private void addAll(int node, NodeTokens tokens, double rate, double horizon) {
    int last = (int) (nodes.length * -StrictMath.expm1(-horizon * rate));
    for (int range = 0; range < nodes.length; range++) {
      if (tokens.rank(range) <= last) {
        add(range, node, NodeTokens.distance(tokens.scaledRank(range), rate));
      }
    }
  }

  private void add(int range, int node, double distance) {
    int at = met[range]++;
    if (at == nodes[range].length) {
      nodes[range] = Arrays.copyOf(nodes[range], at * 2);
      distances[range] = Arrays.copyOf(distances[range], at * 2);
    }
    int[] ids = nodes[range];
    double[] far = distances[range];
    while (at > 0 && far[at - 1] > distance) {
      ids[at] = ids[at - 1];
      far[at] = far[--at];
    }
    ids[at] = node;
    far[at] = distance;
  }

  /** Returns the candidate nodes of each range, nearest first. */
  int[][] nodes() {
    int[][] cut = new int[nodes.length][];
    for (int range = 0; range < cut.length; range++) {
      cut[range] = Arrays.copyOf(nodes[range], met[range]);
    }
    return cut;
  }

  /**
   * Returns the distance from each range to each of its candidates, indexed like {@link #nodes}.
   * The array of a range may have unused trailing elements.
   */
  double[][] distances() {
    return distances;
  }
}
