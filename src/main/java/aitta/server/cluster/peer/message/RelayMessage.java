package aitta.server.cluster.peer.message;

import aitta.core.model.NodeId;

/**
 * A message that travels from one node to another through a third; see {@link
 * aitta.server.cluster.peer.Relays}. Its id is always 0.
 */
public sealed interface RelayMessage extends PeerMessage.PeerRequest {
  /** The node to which the relay forwards the message. */
  NodeId target();

  /**
   * Tests the relayed path from {@code origin} to {@code target} and back.
   *
   * @param sentNanos the send time on the origin's monotonic clock
   */
  record Probe(long id, NodeId origin, NodeId target, long sentNanos) implements RelayMessage {}

  /**
   * The response to a {@link Probe}. It travels from {@code origin}, the probed node, back to
   * {@code target}, which sent the probe.
   *
   * @param sentNanos copied from the probe
   */
  record ProbeResponse(long id, NodeId origin, NodeId target, long sentNanos)
      implements RelayMessage {}

  /**
   * Carries any other message through a relay.
   *
   * @param envelope the message, encoded by {@link aitta.server.cluster.peer.PeerFormat}; the relay
   *     does not decode it
   */
  record Carried(long id, NodeId target, byte[] envelope) implements RelayMessage {}
}
