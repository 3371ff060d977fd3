package aitta.core.merkle;

import aitta.core.model.KeyRange;
import aitta.core.model.Token;
import java.util.Arrays;

/**
 * The Merkle tree of one replica of one range. It has three levels: a root, branches, and {@link
 * #FAN_OUT} leaves per branch. Not thread-safe.
 */
public final class MerkleTree {
  /** The number of leaves per branch. */
  public static final int FAN_OUT = 32;

  private static final int MAX_LEAVES = 1024;
  private static final int MAX_LEAVES_OF_ALL_RANGES = 1 << 18;

  private final long[] leaves;
  private final long[] branches;
  private final boolean[] stale; // True for branches whose hash must be recomputed.

  /**
   * Creates the Merkle tree of an empty replica.
   *
   * @param leaves the number of leaves, a multiple of {@link #FAN_OUT}
   */
  public MerkleTree(int leaves) {
    if (leaves < FAN_OUT || leaves % FAN_OUT != 0) {
      throw new IllegalArgumentException(
          "the number of leaves must be a positive multiple of " + FAN_OUT + ", not " + leaves);
    }
    this.leaves = new long[leaves];
    this.branches = new long[leaves / FAN_OUT];
    this.stale = new boolean[branches.length];
  }

  /**
   * Returns the number of leaves per Merkle tree: 1024, or fewer if the trees of all ranges would
   * otherwise take more than a few MB.
   */
  public static int leavesFor(int ranges) {
    KeyRange.checkCount(ranges);
    return Math.max(FAN_OUT, Math.min(MAX_LEAVES, MAX_LEAVES_OF_ALL_RANGES / ranges));
  }

  /**
   * Returns the index of the leaf that covers a token. The index consists of the token bits that
   * follow the bits of the range index.
   */
  public static int leafOf(Token token, int ranges, int leaves) {
    int bits = Integer.numberOfTrailingZeros(leaves);
    return (int) (token.high() << Integer.numberOfTrailingZeros(ranges) >>> (64 - bits));
  }

  public int leafCount() {
    return leaves.length;
  }

  public long leaf(int leaf) {
    return leaves[leaf];
  }

  /**
   * Updates a leaf after one of its keys has changed.
   *
   * @param before the hash of the key's previous state, or 0 if the key was absent
   * @param after the hash of the key's new state, or 0 if the key is now absent
   * @return the new hash of the leaf
   */
  public long change(int leaf, long before, long after) {
    return set(leaf, leaves[leaf] - before + after);
  }

  /**
   * Overwrites the hash of a leaf, for example with one loaded from disk, and returns that hash.
   */
  public long set(int leaf, long hash) {
    leaves[leaf] = hash;
    stale[leaf / FAN_OUT] = true;
    return hash;
  }

  /** Returns a copy of the leaf hashes of a branch. */
  public long[] leavesOf(int branch) {
    return Arrays.copyOfRange(leaves, branch * FAN_OUT, (branch + 1) * FAN_OUT);
  }

  /** Returns a copy of all branch hashes, after recomputing the stale ones. */
  public long[] branches() {
    for (int i = 0; i < branches.length; i++) {
      if (stale[i]) {
        branches[i] = chain(leaves, i * FAN_OUT, (i + 1) * FAN_OUT);
        stale[i] = false;
      }
    }
    return branches.clone();
  }

  public long root() {
    return rootOf(branches());
  }

  /** Computes the root hash from the hashes of all branches. */
  public static long rootOf(long[] branches) {
    return chain(branches, 0, branches.length);
  }

  /** Combines hashes in an order-dependent way. The result is 0 if all hashes are 0. */
  private static long chain(long[] hashes, int from, int to) {
    long chained = 0;
    for (int i = from; i < to; i++) {
      chained = mix(chained * 31 + hashes[i]);
    }
    return chained;
  }

  /** Applies the SplitMix64 finalizer, in which every output bit depends on every input bit. */
  private static long mix(long bits) {
    long mixed = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
