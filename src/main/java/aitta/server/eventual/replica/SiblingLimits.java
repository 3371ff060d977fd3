package aitta.server.eventual.replica;

import aitta.core.version.Siblings;

/** Limits the number and the total size of the siblings that clients may give one key. */
public record SiblingLimits(int maxSiblings, long maxSiblingsBytes) {
  public static final SiblingLimits NONE = new SiblingLimits(Integer.MAX_VALUE, Long.MAX_VALUE);

  /**
   * Returns whether the merge of two sibling sets is small enough to store. The result may be up to
   * three times the size limit, because three partitioned owners may each have accepted that much.
   */
  public boolean canJoin(Siblings current, Siblings incoming) {
    return (current.valueBytes() + incoming.valueBytes()) / 3 <= maxSiblingsBytes
        || current.join(incoming).valueBytes() / 3 <= maxSiblingsBytes;
  }
}
