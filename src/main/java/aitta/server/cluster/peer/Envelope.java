package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage;

/**
 * Wraps a message between nodes with its sender and the timestamps needed to estimate its delay.
 *
 * @param from the sender
 * @param startMillis the sender's wall clock time at its startup, in milliseconds since 1970
 * @param sentMillis the send time in milliseconds since that startup, measured by a monotonic clock
 * @param budgetMillis how long after sending the sender waits for a response; 0 if it expects none
 */
public record Envelope(
    NodeId from, long startMillis, long sentMillis, int budgetMillis, PeerMessage message) {}
