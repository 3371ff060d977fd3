package aitta.core.ring;

/**
 * Computes a weight for each node, called its <em>placement rate</em>, that determines how many key
 * ranges the node gets. For each range, every node draws an exponentially distributed pseudo-random
 * number with its rate as the parameter. The nodes with the smallest numbers become the range's
 * owners, so a higher rate gives a node more ranges.
 *
 * <p>The rates are chosen so that each node gets about its fair share of the ranges, and the
 * per-node load limits seldom have to be enforced. That matters because enforcing a limit moves
 * ranges between nodes that neither join nor leave.
 */
final class PlacementRates {
  /**
   * The upper limit for the probability that a node owns a given range. {@link #toWin} converts a
   * probability p to the weight -ln(1 - p), which would be infinite for p = 1.
   */
  private static final double CERTAIN = 1 - 0x1p-20;

  /**
   * An availability zone counts as full if it should hold a replica of at least this fraction of
   * all ranges. {@link #raceByZone} ignores full zones when it averages the corrections to the
   * zones' rates.
   */
  private static final double FULL = 0.97;

  /**
   * {@link #raceByZone} corrects the rates of each zone by a factor. Up to this much of the
   * factor's deviation from the average, on a logarithmic scale, is ignored; the per-node load
   * limits even out the small imbalance that remains. Exact corrections would change every node's
   * rate whenever a node joins, and move about 50 % more replicas.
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
