package aitta.core.quorum;

import aitta.core.model.NodeId;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import java.util.Set;

/** What the coordinator of a {@link PlainWrite} does next. */
public sealed interface WriteStep
    permits WriteRound.Send,
        WriteStep.ReadContext,
        WriteStep.Assign,
        WriteStep.Replicate,
        WriteStep.Succeed,
        WriteStep.Fail,
        WriteStep.End {
  /** Reads from a quorum of owners what the next version has to replace. */
  enum ReadContext implements WriteStep {
    INSTANCE
  }

  /**
   * Has a version assigned by this node.
   *
   * @param replaced what it replaces and is newer than, beside what this node knows
   */
  record Assign(ClientContext replaced) implements WriteStep {}

  /**
   * Begins to send a version. Replies about an earlier one are outdated.
   *
   * @param isStored whether this node stores it already; else it is sent here, too
   */
  record Replicate(AssignedVersion version, boolean isStored) implements WriteStep {}

  /** Reports to the client that {@code count} nodes have the last version on disk. */
  record Succeed(int count) implements WriteStep {}

  /**
   * Tells the client that only {@code count} have it.
   *
   * @param catchingUp owners that have it too, but do not count yet
   */
  record Fail(int count, Set<NodeId> catchingUp) implements WriteStep {}

  /** Nothing is left to do. */
  enum End implements WriteStep {
    INSTANCE
  }
}
