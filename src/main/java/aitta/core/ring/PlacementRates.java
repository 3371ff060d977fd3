package aitta.core.ring;

/**
 * Computes the placement rate of each node. The distance from a range to a node is an exponentially
 * distributed pseudo-random number with the node's rate as its parameter. The nearest nodes become
 * the owners, so a higher rate gives a node more ranges.
 *
 * <p>The rates are chosen so that each node gets about its fair share of the ranges even without
 * load bounds. The bounds then seldom apply. That matters because enforcing a bound moves ranges
 * between nodes that neither join nor leave.
 */
final class PlacementRates {
  /** The cap on probabilities. A probability of exactly 1 would need an infinite rate. */
  private static final double CERTAIN = 1 - 0x1p-20;

  /**
   * The fraction of all ranges above which a zone counts as full. Full zones are left out of the
   * average rate correction in {@link #raceByZone}.
   */
  private static final double FULL = 0.97;

  /**
   * The tolerance, on a logarithmic scale, within which differences between the zones' rate
   * corrections are ignored. The per-node load limits even out these small imbalances instead.
   * Exact corrections would change every node's rate whenever a node joins, and move about 50 %
   * more replicas.
   */
  private static final double IGNORED = 0.1;

  private PlacementRates() {}

  /**
   * Returns the placement rate of each node.
   *
   * @param share the fraction of all ranges that each node should own
   * @param zones the zone of each node, numbered from 0 without gaps
   * @param wanted the number of owners per range
   * @param distinct whether a range has at most one owner per zone
   */
  static double[] of(double[] share, int[] zones, int wanted, boolean distinct) {
    double[] rates = new double[share.length];
    for (int v = 0; v < rates.length; v++) {
      rates[v] = toWin(share[v], wanted);
    }
    if (distinct) {
      raceByZone(rates, share, zones, wanted);
    }
    return rates;
  }

  /**
   * Returns the placement rate that makes a node an owner of a range with the given probability.
   * With one owner per range, the probability is proportional to the rate. With several, it is
   * about 1 − e^-rate.
   */
  private static double toWin(double probability, int wanted) {
    return wanted == 1 ? probability : -StrictMath.log1p(-Math.min(probability, CERTAIN));
  }

  /**
   * Adjusts the rates for the case that a range has at most one owner per zone. Each zone then gets
   * its fair number of ranges, and so does each node within its zone.
   */
  private static void raceByZone(double[] rates, double[] share, int[] zones, int wanted) {
    double[] uncorrected = sums(rates, zones);
    double[] zoneShare = sums(share, zones);
    double[] corrections = new double[uncorrected.length];
    double mean = 0;
    double weight = 0;
    for (int z = 0; z < corrections.length; z++) {
      corrections[z] = StrictMath.log(toWin(zoneShare[z], wanted) / uncorrected[z]);
      if (zoneShare[z] < FULL) {
        mean += corrections[z] * zoneShare[z];
        weight += zoneShare[z];
      }
    }
    mean = weight > 0 ? mean / weight : 0;
    for (int v = 0; v < rates.length; v++) {
      int z = zones[v];
      double ignored = Math.max(-IGNORED, Math.min(IGNORED, corrections[z] - mean));
      rates[v] = toWin(zoneShare[z], wanted) * share[v] / zoneShare[z] * StrictMath.exp(-ignored);
    }
  }

  private static double[] sums(double[] values, int[] zones) {
    double[] sums = new double[FairShares.count(zones)];
    for (int v = 0; v < values.length; v++) {
      sums[zones[v]] += values[v];
    }
    return sums;
  }
}
