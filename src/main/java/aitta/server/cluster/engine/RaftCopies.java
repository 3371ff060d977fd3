package aitta.server.cluster.engine;

/**
 * The strong engine's part in the handoff of a range. Implementations are thread-safe and do not
 * block.
 */
public interface RaftCopies {
  /** Returns whether this node has a Raft replica of the range. */
  boolean exists(int range);

  /** Estimates the size of that replica in bytes, including a snapshot that it is receiving. */
  long bytes(int range);

  /**
   * Makes this node, a future owner, copy the range from its leader. The caller repeats the call
   * until the owners have changed.
   *
   * @return whether the change need not wait for the copy any longer
   */
  boolean catchUp(int range);

  /** Returns how many bytes of disk space that copy waits for, or 0. */
  long missingBytes(int range);

  /** Ends the handoff. The copy is deleted unless this node is an owner or a future owner. */
  void endCatchUp(int range);
}
