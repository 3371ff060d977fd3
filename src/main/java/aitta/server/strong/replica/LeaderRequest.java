package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.ClientContext;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.List;
import java.util.function.Consumer;

/**
 * Request that only the leader of its range may answer.
 *
 * @param from node that asks; null if it is not known
 * @param deadlineNanos on the monotonic clock of this node; after it nobody waits for the reply
 * @param reply called by any thread; must not block
 */
public record LeaderRequest(
    long id, NodeId from, Request request, long deadlineNanos, Consumer<PeerMessage.Reply> reply)
    implements RaftReplica.Command {
  public boolean isLate(long nowNanos) {
    return nowNanos - deadlineNanos >= 0;
  }

  /** Copies this with an id under which it is answered later. */
  public LeaderRequest as(long other) {
    return new LeaderRequest(other, from, request, deadlineNanos, reply);
  }

  public void answer(Outcome outcome) {
    reply.accept(new PeerMessage.Forwarded(id, outcome));
  }

  /**
   * Tells that it takes longer than others may: up to {@link
   * aitta.core.strong.request.RequestExecutor#LONGEST} from now on.
   */
  public void announce() {
    reply.accept(new PeerMessage.Underway(id, 0, ClientContext.NOTHING));
  }

  /**
   * Sends it elsewhere; nothing was done.
   *
   * @param leader null if none is known
   */
  public void refer(NodeId leader) {
    reply.accept(new PeerMessage.LeaderIs(id, leader == null ? List.of() : List.of(leader)));
  }
}
