package aitta.server.cluster.peer;

import aitta.core.model.NodeId;

/** Sends messages to other nodes. */
public interface PeerTransport {
  /**
   * Sends a message without blocking. Delivery is best effort.
   *
   * @return false if nothing was sent, because the node's address is unknown or its queue is full
   */
  boolean send(NodeId to, Envelope envelope);

  /**
   * Returns the messages to a node that later small messages can overtake, and among which a
   * message of this size would be. A transport with a single ordered channel has none.
   */
  default Backlog backlog(NodeId to, long bytes) {
    return Backlog.NONE;
  }
}
