package aitta.server.cluster.peer;

import aitta.core.model.NodeId;

/** Sends messages to other nodes. */
public interface PeerTransport {
  /**
   * Sends without waiting. A message that cannot be delivered is lost.
   *
   * @return false if nothing was sent, as the node's address is unknown or too many messages are
   *     queued
   */
  boolean send(NodeId to, Envelope envelope);
}
