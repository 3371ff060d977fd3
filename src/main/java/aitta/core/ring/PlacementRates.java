package aitta.core.ring;

/**
 * Computes the placement rate of each node. The distance from a range to a node is exponentially
 * distributed with the node's rate, and the nearest nodes become the owners.
 *
 * <p>The rates are chosen so that each node gets about its fair share even without load bounds. The
 * bounds then seldom apply, which matters because they cause moves between nodes that neither join
 * nor leave.
 */
final class PlacementRates {
  /** The cap on probabilities. A probability of exactly 1 would need an infinite rate. */
  private static final double CERTAIN = 1 - 0x1p-20;

  /**
   * A zone with a higher share than this holds nearly every range, so it is left out of the mean
   * correction.
   */
  private static final double FULL = 0.97;

  /**
   * The part of a zone's rate correction, on a logarithmic scale, that is skipped and left to the
   * load bounds. An exact correction would change every node's rate on each join and move about 50
   * % more replicas.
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
   * Returns the rate at which a node becomes an owner of a range with probability {@code chance}.
   * With one owner the probability is proportional to the rate, and with several it is about 1 −
   * e^-rate.
   */
  private static double toWin(double chance, int wanted) {
    return wanted == 1 ? chance : -StrictMath.log1p(-Math.min(chance, CERTAIN));
  }

  /**
   * Adjusts the rates so that each zone gets its share of the ranges, and each node gets its share
   * within its zone.
   */
  private static void raceByZone(double[] rates, double[] share, int[] zones, int wanted) {
    double[] alone = sums(rates, zones);
    double[] zoneShare = sums(share, zones);
    double[] harder = new double[alone.length];
    double mean = 0;
    double weight = 0;
    for (int z = 0; z < harder.length; z++) {
      harder[z] = StrictMath.log(toWin(zoneShare[z], wanted) / alone[z]);
      if (zoneShare[z] < FULL) {
        mean += harder[z] * zoneShare[z];
        weight += zoneShare[z];
      }
    }
    mean = weight > 0 ? mean / weight : 0;
    for (int v = 0; v < rates.length; v++) {
      int z = zones[v];
      double ignored = Math.max(-IGNORED, Math.min(IGNORED, harder[z] - mean));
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
