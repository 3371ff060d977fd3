package aitta.server.eventual.ownership;

import aitta.core.ring.NextReplicaSet;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.server.cluster.engine.RaftCopies;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.antientropy.ComparedEpochs;
import aitta.server.eventual.replica.ReplicaGuardian;
import aitta.server.eventual.replica.ReplicaStatistics;
import java.util.Map;
import java.util.function.IntPredicate;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Handles requests from other nodes about range ownership, except for those that a replica actor
 * serves. This class is thread-safe.
 *
 * @param epochs the epochs in which this node's replicas completed their anti-entropy exchanges
 * @param supervisor the actor that transfers ranges to this node
 * @param isLogSettled tests whether this node has all data of strong buckets that a range may
 *     contain
 */
public record OwnershipRequestHandler(
    Owners owners,
    ReplicaStatistics statistics,
    Map<Integer, ActorRef<ReplicaGuardian.Command>> replicas,
    ComparedEpochs epochs,
    ActorRef<ReplicaSupervisor.Command> supervisor,
    IntPredicate isLogSettled,
    RaftCopies raft) {
  /**
   * Handles a request. The response, if there is one, may be sent asynchronously.
   *
   * @return false if this class does not handle requests of that type
   */
  public boolean handle(
      PeerMessage.PeerRequest request, ActorRef<PeerMessage.PeerResponse> replyTo) {
    if (request instanceof OwnerMessage.Decided decided) {
      owners.learn(decided.replicaSet());
    } else if (request instanceof OwnerMessage.Fill fill) {
      supervisor.tell(new ReplicaSupervisor.Fill(fill, replyTo));
    } else if (request instanceof OwnerMessage.FetchOwnerState ask) {
      replyTo.tell(ownerState(ask));
    } else {
      return false;
    }
    return true;
  }

  private PeerMessage.PeerResponse ownerState(OwnerMessage.FetchOwnerState ask) {
    ReplicaStatistics.ReplicaSummary replica = statistics.of(ask.range()).orElse(null);
    if (replica == null) {
      boolean starting = replicas.containsKey(ask.range());
      return ask.refusal(
          starting ? PeerMessage.Reason.STARTING : PeerMessage.Reason.NOT_OWNER,
          "range " + ask.range());
    }
    return new OwnerMessage.OwnerState(
        ask.id(),
        replica.replicaSet(),
        replica.sealed(),
        allowsChange(replica) && isLogSettled.test(ask.range()),
        replica.statistics().keys(),
        replica.statistics().bytes() + raft.bytes(ask.range()),
        epochs.with(ask.range(), replica.replicaSet().epoch()),
        raft.exists(ask.range()));
  }

  /**
   * Lost keys hold up a change of owners, because the leaving owner may have their last copies.
   * They do not hold up the replacement of a removed owner. A range must not shrink, however,
   * because its smaller quorums would hide the loss.
   */
  private boolean allowsChange(ReplicaStatistics.ReplicaSummary replica) {
    ReplicaSet set = replica.replicaSet();
    Ring ring = owners.ring();
    return replica.isCaughtUp()
        || replica.lacksAtMostKeys()
            && !ring.removedOwnersOf(set).isEmpty()
            && NextReplicaSet.in(ring, set).filter(next -> next.n() == set.n()).isPresent();
  }
}
