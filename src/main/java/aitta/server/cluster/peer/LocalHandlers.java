package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage;
import org.apache.pekko.actor.typed.ActorRef;

/** Answers questions of peers and of this node itself. */
public interface LocalHandlers {
  /**
   * Responds to {@code replyTo}, or not at all if {@code deadlineNanos} passes first.
   *
   * @param from node that asks
   * @param deadlineNanos on this node's monotonic clock
   */
  void answer(
      NodeId from,
      PeerMessage.Question question,
      long deadlineNanos,
      ActorRef<PeerMessage.Reply> replyTo);

  /** Observes a response on its way to another node, for example to limit a transfer rate. */
  default void responded(PeerMessage.Reply response) {}
}
