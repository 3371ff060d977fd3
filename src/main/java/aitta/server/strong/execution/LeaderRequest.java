package aitta.server.strong.execution;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.raft.Confirmation;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.version.ClientContext;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * A request that only the leader of its range may execute.
 *
 * @param id correlates the response; {@code replyTo} is shared by many requests
 * @param from the requesting node; null for the replica's own reads
 * @param confirmation given by the requesting node after the read began; null for a write, or if
 *     that node does not follow the leader
 * @param deadlineNanos on this node's monotonic clock; the sender does not wait beyond it
 */
public record LeaderRequest(
    long id,
    NodeId from,
    Request request,
    @Nullable Confirmation confirmation,
    long deadlineNanos,
    ActorRef<PeerMessage.PeerResponse> replyTo) {
  /** Creates a request without a confirmation. */
  public LeaderRequest(
      long id,
      NodeId from,
      Request request,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> replyTo) {
    this(id, from, request, null, deadlineNanos, replyTo);
  }

  public boolean isLate(long nowNanos) {
    return nowNanos - deadlineNanos >= 0;
  }

  /** Returns a copy with a different correlation id, for a response that is sent later. */
  public LeaderRequest as(long other) {
    return new LeaderRequest(other, from, request, deadlineNanos, replyTo);
  }

  /** Sends the outcome. A failure is sent as a refusal, which nodes of every release can decode. */
  public void respond(Outcome outcome) {
    replyTo.tell(
        outcome instanceof Outcome.Failed failed
            ? new PeerMessage.Refused(id, PeerMessage.Reason.INTERNAL_ERROR, failed.detail())
            : new PeerMessage.Forwarded(id, outcome));
  }

  /**
   * Notifies the sender that the request is long-running and may take up to {@link
   * RequestExecutor#MAX_RUN_TIME} from now.
   */
  public void announce() {
    replyTo.tell(new PeerMessage.InProgress(id, 0, ClientContext.NOTHING));
  }

  /**
   * Responds with a redirect, so that the sender retries the request.
   *
   * @param leader the node to retry at, or null if the leader is unknown
   */
  public void redirect(NodeId leader) {
    replyTo.tell(new PeerMessage.LeaderHint(id, leader == null ? List.of() : List.of(leader)));
  }
}
