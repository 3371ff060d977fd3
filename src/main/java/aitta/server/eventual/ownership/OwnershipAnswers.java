package aitta.server.eventual.ownership;

import aitta.core.ring.Owners;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.antientropy.ComparedEpochs;
import aitta.server.eventual.replica.ReplicaGuardian;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.eventual.replica.table.RecoveryState;
import java.util.Map;
import java.util.function.IntPredicate;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Answers other nodes' questions about the owners of ranges that need no replica. Safe for use by
 * many threads.
 *
 * @param epochs under which this node's replicas were compared
 * @param supervisor fills pending replicas
 * @param isLogSettled whether this node has the strong objects of a range, if there may be any
 */
public record OwnershipAnswers(
    Owners owners,
    ReplicaStatistics statistics,
    Map<Integer, ActorRef<ReplicaGuardian.Command>> replicas,
    ComparedEpochs epochs,
    ActorRef<ReplicaSupervisor.Command> supervisor,
    IntPredicate isLogSettled) {
  /**
   * Answers a question, now or later.
   *
   * @return false if it is of another kind
   */
  public boolean to(PeerMessage.Question question, ActorRef<PeerMessage.Reply> replyTo) {
    if (question instanceof OwnerMessage.Decided decided) {
      owners.learn(decided.replicaSet());
    } else if (question instanceof OwnerMessage.Fill fill) {
      supervisor.tell(new ReplicaSupervisor.Fill(fill, replyTo));
    } else if (question instanceof OwnerMessage.AskStands ask) {
      replyTo.tell(stands(ask));
    } else {
      return false;
    }
    return true;
  }

  private PeerMessage.Reply stands(OwnerMessage.AskStands ask) {
    ReplicaStatistics.ReplicaSummary replica = statistics.of(ask.range()).orElse(null);
    if (replica == null) {
      boolean starting = replicas.containsKey(ask.range());
      return new PeerMessage.Refused(
          ask.id(),
          starting ? PeerMessage.Reason.STARTING : PeerMessage.Reason.NOT_OWNER,
          "range " + ask.range());
    }
    return new OwnerMessage.Stands(
        ask.id(),
        replica.replicaSet(),
        replica.sealed(),
        replica.recovery() == RecoveryState.CAUGHT_UP && isLogSettled.test(ask.range()),
        replica.statistics().keys(),
        replica.statistics().bytes(),
        epochs.with(ask.range(), replica.replicaSet().epoch()));
  }
}
