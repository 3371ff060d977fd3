package aitta.cli.load;

import java.util.random.RandomGenerator;

/** Chooses a random key index, from 0 (inclusive) to the number of keys (exclusive). */
@FunctionalInterface
interface KeyChooser {
  int next(RandomGenerator random);

  static KeyChooser uniform(int keys) {
    return random -> random.nextInt(keys);
  }

  /**
   * Returns a chooser with a Zipfian distribution whose exponent {@code theta} is below 1. It uses
   * the algorithm of Gray et al., SIGMOD 1994, as YCSB does. Key 0 is the hottest; hashing spreads
   * the hot keys over the ring.
   */
  static KeyChooser zipf(int keys, double theta) {
    double zeta = 0;
    for (int i = 1; i <= keys; i++) {
      zeta += Math.pow(i, -theta);
    }
    double all = zeta;
    double two = 1 + Math.pow(2, -theta);
    double alpha = 1 / (1 - theta);
    double eta = (1 - Math.pow(2.0 / keys, 1 - theta)) / (1 - two / all);
    return random -> {
      double u = random.nextDouble();
      double scaled = u * all;
      if (scaled < 1 || keys == 1) {
        return 0;
      }
      if (scaled < two) {
        return 1;
      }
      return Math.min(keys - 1, (int) (keys * Math.pow(eta * u - eta + 1, alpha)));
    };
  }
}
