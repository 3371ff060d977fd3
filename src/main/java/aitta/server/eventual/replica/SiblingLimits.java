package aitta.server.eventual.replica;

import aitta.core.version.Siblings;

/**
 * Limits the number and the total size of the siblings that clients may give one key.
 *
 * @param maxSiblingsBytes the size limit for the writes that this node assigns a version to
 * @param anyNodeBytes the highest such limit in the cluster. Merges use this limit, because a node
 *     with a small heap could otherwise never converge with a node that accepts more
 */
public record SiblingLimits(int maxSiblings, long maxSiblingsBytes, long anyNodeBytes) {

  /** Creates the limits for a cluster whose nodes all have the same size limit. */
  public SiblingLimits(int maxSiblings, long maxSiblingsBytes) {
    this(maxSiblings, maxSiblingsBytes, maxSiblingsBytes);
  }

  /**
   * Returns whether the merge of two sibling sets is small enough to store. The result may be up to
   * three times the size limit, because three partitioned owners may each have accepted that much.
   */
  public boolean canJoin(Siblings current, Siblings incoming) {
    return (current.valueBytes() + incoming.valueBytes()) / 3 <= anyNodeBytes
        || current.join(incoming).valueBytes() / 3 <= anyNodeBytes;
  }
}
