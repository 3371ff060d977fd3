package aitta.server.cluster.handoff;

import aitta.core.model.NodeId;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReconfigurationRound;
import aitta.server.cluster.peer.OpenRequests;
import aitta.server.cluster.peer.Peers;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Rebalancer}'s state for one ongoing change of a range's owners, including its
 * outstanding requests.
 */
final class RangeChange {
  /**
   * The rebalancer runs a limited number of changes at once. A change that makes no progress for
   * this long may be suspended in favor of another change.
   */
  private static final long HELD_UP_NANOS = Duration.ofSeconds(5).toNanos();

  final int range;
  final HandoffReadiness readiness;
  // The target node of each outstanding request.
  final OpenRequests<NodeId> open;
  final long startNanos;
  // Whether this node's replica rejects writes because it accepted a proposal that was never
  // decided.
  boolean sealed;
  boolean filling; // whether the new owner has been asked to copy the range
  long lastProgressNanos; // when the change was last seen making progress
  @Nullable ReconfigurationRound round; // null unless a Paxos round is in progress
  long untilNanos; // the deadline for the outstanding requests
  long notBeforeNanos;
  long ownersAskedNanos;
  boolean ownersAsked; // whether the last round of requests included the current owners
  @Nullable ProposalNumber highest; // the highest proposal number seen in this epoch
  boolean reported;

  RangeChange(Peers peers, HandoffReadiness readiness, long nowNanos) {
    this.open = new OpenRequests<>(peers);
    this.range = readiness.replicaSet().range();
    this.readiness = readiness;
    this.startNanos = nowNanos;
    this.notBeforeNanos = nowNanos;
  }

  boolean isLongHeldUp(long nowNanos) {
    return !sealed && round == null && nowNanos - lastProgressNanos >= HELD_UP_NANOS;
  }

  /** Records that a node did not respond or refused the request. */
  void failed(NodeId node) {
    if (round != null) {
      round.failed(node);
    } else if (readiness.newOwner().filter(node::equals).isPresent()) {
      readiness.newOwnerUnavailable();
    } else {
      readiness.silent(node);
    }
  }
}
