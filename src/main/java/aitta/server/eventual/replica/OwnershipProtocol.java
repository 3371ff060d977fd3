package aitta.server.eventual.replica;

import aitta.core.ring.Acceptor;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.eventual.replica.RangeReplica.Command;
import aitta.server.eventual.replica.RangeReplica.Event;
import aitta.server.eventual.replica.RangeReplica.PeerCommand;
import org.apache.pekko.actor.typed.ActorRef;

/** The commands and events with which a {@link RangeReplica} votes on changes of owners. */
public interface OwnershipProtocol {
  /**
   * Votes on the next replica set, as a Paxos acceptor. Responds with {@link OwnerMessage.Voted}.
   */
  record Vote(
      OwnerMessage.OwnershipRequest request, long deadlineNanos, ActorRef<PeerResponse> replyTo)
      implements PeerCommand {}

  /**
   * Notifies the replica of a new replica set, which the owners have agreed on or an operator has
   * forced.
   */
  record Learn(ReplicaSet replicaSet) implements Command {}

  /** The replica promised to ignore lower proposals for the next replica set (Paxos phase 1). */
  record ReplicaSetPromised(Acceptor acceptor) implements Event {}

  /**
   * The replica accepted a proposal for the next replica set (Paxos phase 2). It is now sealed: it
   * serves no more requests under the current replica set.
   */
  record ReplicaSetAccepted(Acceptor acceptor) implements Event {}
}
