package aitta.server.cluster.handoff;

import aitta.core.model.NodeId;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReconfigurationRound;
import aitta.server.cluster.peer.Peers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Change of one range's owners under way, and its open questions. For the {@link Rebalancer}. */
final class RangeChange {
  /** Time without progress after which a change makes way for another. */
  private static final long HELD_UP_NANOS = Duration.ofSeconds(5).toNanos();

  final HandoffReadiness readiness;
  final Map<Long, NodeId> open = new HashMap<>(); // questions by id
  final long startNanos;
  boolean sealed; // this node's replica, by a proposal that was never finished
  boolean filling; // the new owner has been asked
  long goingNanos; // when it last was not held up
  ReconfigurationRound round; // null where nothing is proposed
  long untilNanos; // end of the wait for answers
  long notBeforeNanos;
  long ownersAskedNanos;
  boolean ownersAsked; // with the questions that were sent last
  ProposalNumber highest; // proposal heard of under this epoch
  boolean reported;

  RangeChange(HandoffReadiness readiness, long nowNanos) {
    this.readiness = readiness;
    this.startNanos = nowNanos;
    this.notBeforeNanos = nowNanos;
  }

  boolean isLongHeldUp(long nowNanos) {
    return !sealed && round == null && nowNanos - goingNanos >= HELD_UP_NANOS;
  }

  /** Waits for no more answers. */
  void close(Peers peers) {
    open.keySet().forEach(peers::close);
    open.clear();
  }

  /** Takes note that a node does not answer, or cannot do what was asked. */
  void failed(NodeId node) {
    if (round != null) {
      round.failed(node);
    } else if (readiness.newOwner().filter(node::equals).isPresent()) {
      readiness.takesNothing();
    } else {
      readiness.silent(node);
    }
  }
}
