package aitta.server.eventual.replica;

import aitta.core.version.NextVersion;
import aitta.server.cluster.peer.message.PeerMessage;

/**
 * Write that waits for its version, as the replica or the hint store sees it that assigns one.
 * Called on their threads; must not block.
 */
public interface WaitingWrite {
  /** Reply to {@link RangeReplica.AssignVersion}. */
  sealed interface Assignment {}

  record Assigned(NextVersion outcome) implements Assignment {}

  record Refused(PeerMessage.Reason reason, String detail) implements Assignment {}

  /**
   * Whether anybody still waits for the outcome. Asked once it is known which versions will be
   * replaced. If not, nothing is done: the write may be long given up, and must not replace newer
   * ones.
   */
  boolean isWanted();

  /** Takes the version, or why there is none. Called before anything is on disk. */
  void assigned(Assignment reply);

  /**
   * Takes the acknowledgement that the version is on disk here, or the reason why it will not be.
   */
  void stored(PeerMessage.Reply reply);
}
