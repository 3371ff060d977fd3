package aitta.server.cluster.peer.message;

import aitta.core.model.NodeId;

/**
 * Message that travels from one node to another through a third, see {@link
 * aitta.server.cluster.peer.Relays}. Its id is always 0.
 */
public sealed interface RelayMessage extends PeerMessage.Question {
  /** The node to which the relay forwards the message. */
  NodeId target();

  /**
   * Tests the path from {@code origin} to {@code target} and back.
   *
   * @param sentNanos monotonic clock of the origin
   */
  record Probe(long id, NodeId origin, NodeId target, long sentNanos) implements RelayMessage {}

  /**
   * Response of {@code origin} to a probe from {@code target}.
   *
   * @param sentNanos copied from the probe
   */
  record ProbeResponse(long id, NodeId origin, NodeId target, long sentNanos)
      implements RelayMessage {}

  /**
   * Carries any other message.
   *
   * @param envelope as {@link aitta.server.cluster.peer.PeerFormat} encodes it; the relay does not
   *     read it
   */
  record Carried(long id, NodeId target, byte[] envelope) implements RelayMessage {}
}
