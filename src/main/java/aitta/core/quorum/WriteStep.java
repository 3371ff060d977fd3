package aitta.core.quorum;

import aitta.core.model.NodeId;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import java.util.Set;

/** An action that the coordinator of an {@link EventualWrite} must take next. */
public sealed interface WriteStep
    permits WriteRound.Send,
        WriteStep.ReadContext,
        WriteStep.Assign,
        WriteStep.Replicate,
        WriteStep.Succeed,
        WriteStep.Fail,
        WriteStep.End {
  /** Reads, from a quorum of owners, the causal context that the next version must supersede. */
  enum ReadContext implements WriteStep {
    INSTANCE
  }

  /**
   * Asks this node's replica or hint store to assign a new version.
   *
   * @param replaced versions to supersede and a timestamp to exceed, in addition to what this node
   *     knows
   */
  record Assign(ClientContext replaced) implements WriteStep {}

  /**
   * Starts to replicate a version. Responses about earlier versions are ignored from now on.
   *
   * @param isStored whether this node is already storing the version; if not, the version is sent
   *     to this node too
   */
  record Replicate(AssignedVersion version, boolean isStored) implements WriteStep {}

  /** Reports to the client that {@code count} nodes have the last version on disk. */
  record Succeed(int count) implements WriteStep {}

  /**
   * Reports to the client that the quorum was not met, because only {@code count} nodes
   * acknowledged the version.
   *
   * @param catchingUp owners that stored the version but did not count, because they are catching
   *     up
   */
  record Fail(int count, Set<NodeId> catchingUp) implements WriteStep {}

  /** The write is finished, and the coordinator can release its resources. */
  enum End implements WriteStep {
    INSTANCE
  }
}
