package aitta.server.cluster.membership.directory;

import aitta.core.model.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Records which data directory holds the place of which node in the ring. A node that lost its disk
 * takes its place again with a new directory. If the old disk turns up later, it must not act as
 * that node, as it misses what was acknowledged since.
 *
 * <p>Each directory makes one claim, with a number above all known ones; the highest number holds.
 * Claims are merged, spread and stored together with the ring.
 */
public record DirectoryClaims(SortedMap<NodeId, Claim> byNode) {
  public static final DirectoryClaims NONE = new DirectoryClaims(new TreeMap<>());

  /**
   * Claim of one data directory to a node's place.
   *
   * @param number from 1
   * @param directory id of the data directory
   */
  public record Claim(long number, String directory) {
    /**
     * Picks the higher claim. Between equal numbers the directory id decides, everywhere the same.
     */
    Claim join(Claim other) {
      if (number != other.number) {
        return number > other.number ? this : other;
      }
      return directory.compareTo(other.directory) >= 0 ? this : other;
    }
  }

  public DirectoryClaims {
    byNode = Collections.unmodifiableSortedMap(new TreeMap<>(byNode));
  }

  /** Adds a claim of {@code directory}, above all known ones to the place of {@code node}. */
  public DirectoryClaims claimedBy(NodeId node, String directory) {
    Claim held = byNode.get(node);
    SortedMap<NodeId, Claim> more = new TreeMap<>(byNode);
    more.put(node, new Claim(held == null ? 1 : held.number() + 1, directory));
    return new DirectoryClaims(more);
  }

  /** Whether {@code directory} holds the place of {@code node}, by the claims known here. */
  public boolean isHeldBy(NodeId node, String directory) {
    Claim held = byNode.get(node);
    return held != null && held.directory().equals(directory);
  }

  /**
   * Whether {@code directory} holds the place of {@code node} here, while {@code newer} has a
   * higher claim of another directory.
   */
  public boolean isOvertakenIn(DirectoryClaims newer, NodeId node, String directory) {
    return isHeldBy(node, directory) && !join(newer).isHeldBy(node, directory);
  }

  /** Explains to the operator why an overtaken directory cannot be used. */
  public static String overtaken(NodeId node, String ring) {
    return String.format(
        "the place of node %s in ring %s was taken by another data directory after this one was"
            + " last in use; its data is kept as it is. Start the node on that other directory, or"
            + " on an empty one",
        node, ring);
  }

  public DirectoryClaims join(DirectoryClaims other) {
    SortedMap<NodeId, Claim> all = new TreeMap<>(byNode);
    other.byNode.forEach((node, claim) -> all.merge(node, claim, Claim::join));
    return new DirectoryClaims(all);
  }
}
