package aitta.cluster;

import java.util.Random;

/**
 * Provides reproducible randomness. Every seed is printed, and {@code -Daitta.seed=} overrides it.
 */
public final class Seeds {
  private Seeds() {}

  public static Random random(String what) {
    long seed = Long.getLong("aitta.seed", System.nanoTime());
    System.out.println(what + ": -Daitta.seed=" + seed);
    return new Random(seed);
  }
}
