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
}
