package aitta.core.ring;

import aitta.core.model.Md5;
import aitta.core.model.NodeId;
import aitta.core.model.Token;
import java.nio.charset.StandardCharsets;

/**
 * Gives one node a pseudo-random score for every range, as in rendezvous hashing. The score is
 * called the <em>rank</em> of the node's token on that range. Each range prefers the nodes with the
 * lowest ranks as its owners. For example, if nodes A and B have ranks 3 and 90 on a range, the
 * range prefers A.
 *
 * <p>Ranks depend only on the node's id, so they do not change when other nodes join or leave. With
 * Q ranges, a node's ranks are a permutation of 0 to Q − 1. Every node therefore has equally many
 * low ranks, and gets about the same load. Independent random scores would give some nodes more low
 * ranks than others.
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
   * Converts a node's rank on a range to a weighted score, called the distance. The nodes with the
   * smallest distances become the range's owners. Distances are exponentially distributed, so each
   * node is the nearest with a probability proportional to its {@code rate}.
   *
   * @param normalizedRank the rank between 0 and 1, from {@link #scaledRank}
   */
  static double distance(double normalizedRank, double rate) {
    return -StrictMath.log1p(-normalizedRank)
        / rate; // StrictMath gives identical results on every machine.
  }

  private static Token md5(NodeId id) {
    return Token.of(Md5.of(id.value().getBytes(StandardCharsets.US_ASCII)));
  }

  /** Applies the SplitMix64 finalizer, in which every output bit depends on every input bit. */
  private static long mix(long z) {
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
