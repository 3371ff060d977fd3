package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage;
import org.apache.pekko.actor.typed.ActorRef;

/** Handles the requests that this node receives from its peers and from itself. */
public interface LocalHandlers {
  /**
   * Handles a request and sends the response to {@code replyTo}. No response is sent if the
   * deadline passes first.
   *
   * @param from the requesting node
   * @param deadlineNanos the deadline on this node's monotonic clock
   */
  void answer(
      NodeId from,
      PeerMessage.PeerRequest request,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> replyTo);

  /** Observes a response on its way to another node, for example to limit a transfer rate. */
  default void responded(PeerMessage.PeerResponse response) {}
}
