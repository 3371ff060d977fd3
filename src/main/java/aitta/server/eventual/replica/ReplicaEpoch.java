package aitta.server.eventual.replica;

import aitta.core.model.NodeId;
import aitta.core.ring.Acceptor;
import aitta.core.ring.AcceptorState;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.ColdFormat;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.RowChange;

/**
 * Replica set under which a replica answers, and the replica's votes for the next one. Used by one
 * thread.
 */
final class ReplicaEpoch {
  private final NodeId self;
  private Acceptor acceptor;

  /**
   * @param row stored acceptor state; null for none
   * @param replicaSet newest replica set that this node knows
   */
  ReplicaEpoch(NodeId self, byte[] row, ReplicaSet replicaSet) {
    this.self = self;
    this.acceptor =
        row == null
            ? Acceptor.of(replicaSet)
            : ColdFormat.RECORDS.decode(row, Acceptor.class).learn(replicaSet);
  }

  NodeId self() {
    return self;
  }

  ReplicaSet replicaSet() {
    return acceptor.replicaSet();
  }

  boolean isSealed() {
    return acceptor.isSealed();
  }

  /** Takes a decided replica set; returns whether it was new. */
  boolean learn(ReplicaSet replicaSet) {
    Acceptor before = acceptor;
    acceptor = acceptor.learn(replicaSet);
    return acceptor != before;
  }

  /**
   * Returns the refusal of a request under this epoch; null if it can be answered.
   *
   * @param id of the request
   */
  PeerMessage.Reply refusal(long id, int epoch) {
    ReplicaSet replicaSet = acceptor.replicaSet();
    if (epoch == PeerMessage.OfReplica.ANY_EPOCH) {
      return null;
    }
    if (epoch < replicaSet.epoch()) {
      return new OwnerMessage.ReplicaSetIs(id, replicaSet);
    }
    if (epoch > replicaSet.epoch()) {
      return refused(id, Reason.UNAWARE, "has not heard of epoch " + epoch);
    }
    if (!replicaSet.isOwner(self)) {
      return refused(id, Reason.NOT_OWNER, "is none of the owners " + replicaSet.owners());
    }
    return acceptor.isSealed()
        ? refused(id, Reason.SEALED, "awaits the replica set after " + replicaSet)
        : null;
  }

  /** Returns the refusal of a replica that has yet to do {@code what}, such as "caught up". */
  PeerMessage.Refused notCaughtUp(long id, String what) {
    return new PeerMessage.Refused(
        id,
        Reason.NOT_CAUGHT_UP,
        "the replica of range " + replicaSet().range() + " has not " + what);
  }

  private PeerMessage.Refused refused(long id, Reason reason, String detail) {
    return new PeerMessage.Refused(
        id, reason, "range " + replicaSet().range() + ": " + self + " " + detail);
  }

  /**
   * Reply to a vote, to be sent once a row is on disk.
   *
   * @param change row to write first; null if the reply promises nothing
   */
  record Vote(Acceptor.Reply reply, RowChange change) {}

  AcceptorState state() {
    return acceptor.state();
  }

  /**
   * Takes over another owner's acceptor state.
   *
   * @param epoch epoch of that state
   * @return row to write; null if nothing is new
   */
  RowChange adopt(int epoch, AcceptorState state) {
    Acceptor before = acceptor;
    acceptor = acceptor.adopt(epoch, state);
    return acceptor.equals(before) ? null : row();
  }

  private RowChange row() {
    return new RowChange(RowNames.ACCEPTOR, ColdFormat.RECORDS.encode(acceptor, Acceptor.class));
  }

  /**
   * Votes about the next replica set. Only owners that are caught up have a vote: others may have
   * lost an earlier one.
   */
  Vote vote(OwnerMessage.OfOwners question, boolean isCaughtUp) {
    if (!isCaughtUp || !acceptor.replicaSet().isOwner(self)) {
      return new Vote(new Acceptor.Unaware(acceptor.replicaSet().epoch()), null);
    }
    Acceptor.Answered answered =
        question instanceof OwnerMessage.Prepare prepare
            ? acceptor.prepare(prepare.epoch(), prepare.proposal())
            : accept((OwnerMessage.Accept) question);
    acceptor = answered.state();
    boolean promises =
        answered.reply() instanceof Acceptor.Promised
            || answered.reply() instanceof Acceptor.Sealed;
    // Written even if unchanged, as an earlier vote may not be on disk yet.
    return new Vote(answered.reply(), promises ? row() : null);
  }

  private Acceptor.Answered accept(OwnerMessage.Accept accept) {
    return acceptor.accept(accept.proposal(), accept.next());
  }
}
