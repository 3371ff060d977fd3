package aitta.server.eventual.replica;

import aitta.core.model.NodeId;
import aitta.core.ring.Acceptor;
import aitta.core.ring.AcceptorState;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Holds a replica's current replica set, whose epoch each request must match, and the replica's
 * Paxos votes on the next replica set. Not thread-safe.
 */
final class ReplicaEpoch {
  private final NodeId self;
  private Acceptor acceptor;

  /**
   * Restores the acceptor state and updates it to the newest known replica set.
   *
   * @param saved the persisted acceptor state, or null if the replica has never voted
   * @param replicaSet the newest replica set that this node knows
   */
  ReplicaEpoch(NodeId self, @Nullable Acceptor saved, ReplicaSet replicaSet) {
    this.self = self;
    this.acceptor = saved == null ? Acceptor.of(replicaSet) : saved.learn(replicaSet);
  }

  Acceptor acceptor() {
    return acceptor;
  }

  ReplicaSet replicaSet() {
    return acceptor.replicaSet();
  }

  boolean isSealed() {
    return acceptor.isSealed();
  }

  /** Switches to a newly decided replica set. Returns false if the replica already knew it. */
  boolean learn(ReplicaSet replicaSet) {
    Acceptor before = acceptor;
    acceptor = acceptor.learn(replicaSet);
    return acceptor != before;
  }

  /**
   * Merges another owner's Paxos votes for the given epoch into this replica's votes. Returns
   * whether anything changed.
   */
  boolean adopt(int epoch, AcceptorState state) {
    Acceptor before = acceptor;
    acceptor = acceptor.adopt(epoch, state);
    return !acceptor.equals(before);
  }

  /**
   * Handles a Paxos prepare or accept request for the next replica set. The caller must persist a
   * promise or an acceptance before sending the response.
   *
   * @param mayVote false for a replica that may have lost an earlier vote
   */
  Acceptor.Reply vote(OwnerMessage.OwnershipRequest request, boolean mayVote) {
    if (!mayVote || !replicaSet().isOwner(self)) {
      return new Acceptor.Unaware(replicaSet().epoch());
    }
    Acceptor.Transition answered;
    if (request instanceof OwnerMessage.Prepare prepare) {
      answered = acceptor.prepare(prepare.epoch(), prepare.proposal());
    } else {
      OwnerMessage.Accept accept = (OwnerMessage.Accept) request;
      answered = acceptor.accept(accept.proposal(), accept.next());
    }
    acceptor = answered.state();
    return answered.reply();
  }

  /**
   * Returns the refusal to send for a request with the given epoch, or null if the replica may
   * serve the request.
   */
  @Nullable PeerResponse refusal(long id, int epoch) {
    return refusal(self, replicaSet(), isSealed(), id, epoch);
  }

  /**
   * Returns the refusal to send for a request with the given epoch, or null if a replica in the
   * given state may serve the request.
   */
  static @Nullable PeerResponse refusal(
      NodeId self, ReplicaSet replicaSet, boolean isSealed, long id, int epoch) {
    if (epoch == EventualMessage.ReplicaRequest.ANY_EPOCH) {
      return null;
    }
    if (epoch < replicaSet.epoch()) {
      return new OwnerMessage.NewerReplicaSet(id, replicaSet);
    }
    Reason reason;
    String detail;
    if (epoch > replicaSet.epoch()) {
      reason = Reason.UNAWARE;
      detail = "does not yet know the replica set of epoch " + epoch;
    } else if (!replicaSet.isOwner(self)) {
      reason = Reason.NOT_OWNER;
      detail = "is not one of the owners " + replicaSet.owners();
    } else if (isSealed) {
      reason = Reason.SEALED;
      detail =
          "is waiting for a change of owners to be decided; the current replica set is "
              + replicaSet;
    } else {
      return null;
    }
    return new PeerMessage.Refused(
        id, reason, "range " + replicaSet.range() + ": " + self + " " + detail);
  }

  /**
   * Returns a refusal whose detail reads "the replica of range N has not" followed by {@code what},
   * such as "caught up".
   */
  PeerMessage.Refused notCaughtUp(long id, String what) {
    return new PeerMessage.Refused(
        id,
        Reason.NOT_CAUGHT_UP,
        "the replica of range " + replicaSet().range() + " has not " + what);
  }
}
