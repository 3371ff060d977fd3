package aitta.core.ring;

import aitta.core.model.Md5;
import aitta.core.model.NodeId;
import aitta.core.model.Token;
import java.nio.charset.StandardCharsets;

/**
 * The tokens (virtual nodes) of one node. The node has one token on each range, and ranks its
 * tokens in a pseudo-random order derived from its id. It is most likely to own the ranges on which
 * its rank is low. Ranks do not change when other nodes join or leave.
 *
 * <p>The ranks are a permutation, so every node has the same number of low-ranked tokens.
 * Independent random tokens would vary in density, and so would the load.
 */
final class NodeTokens {
  private static final int ROUNDS = 4;
  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private final int ranges;
  private final int xorShift;
  private final long seed;
  private final int[] add = new int[ROUNDS];
  private final int[] multiply = new int[ROUNDS];

  /**
   * Derives the tokens of a node from its id.
   *
   * @param ranges the number of ranges (Q), a power of two
   */
  NodeTokens(NodeId id, int ranges) {
    Token hash = md5(id);
    this.ranges = ranges;
    this.xorShift = (Integer.numberOfTrailingZeros(ranges) + 1) / 2;
    this.seed = hash.low();
    for (int i = 0; i < ROUNDS; i++) {
      long key = mix(hash.high() + GOLDEN * (i + 1));
      add[i] = (int) key;
      multiply[i] = (int) (key >>> 32) | 1; // An odd factor is invertible modulo a power of two.
    }
  }

  /**
   * Returns the rank of this node's token on {@code range}. Each rank from 0 to Q − 1 occurs
   * exactly once.
   */
  int rank(int range) {
    int mask = ranges - 1;
    int x = range;
    for (int i = 0; i < ROUNDS; i++) {
      x = (x + add[i]) * multiply[i] & mask;
      x ^= x >>> xorShift;
    }
    return x;
  }

  /**
   * Returns the rank of this node's token on {@code range}, scaled to between 0 and 1. A
   * pseudo-random fraction is added to avoid ties between nodes.
   */
  double scaledRank(int range) {
    double fraction = ((mix(seed + GOLDEN * range) >>> 11) + 0.5) * 0x1p-53;
    return (rank(range) + fraction) / ranges;
  }

  /**
   * Returns the distance from a range to a token. Distances are exponentially distributed, so each
   * node is the nearest one with a probability proportional to its {@code rate}.
   *
   * @param normalizedRank the rank of the token between 0 and 1, from {@link #scaledRank}
   */
  static double distance(double normalizedRank, double rate) {
    return -StrictMath.log1p(-normalizedRank)
        / rate; // StrictMath gives identical results on every machine.
  }

  private static Token md5(NodeId id) {
    return Token.of(Md5.start().digest(id.value().getBytes(StandardCharsets.US_ASCII)));
  }

  /** Applies the SplitMix64 finalizer, in which every output bit depends on every input bit. */
  private static long mix(long z) {
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
