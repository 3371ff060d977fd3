package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage;

/**
 * Message between nodes with its sender and the data needed to tell how late it is.
 *
 * @param from the sender
 * @param startMillis wall clock of the sender when it started, ms since 1970
 * @param sentMillis time of sending, in ms since that start, by a monotonic clock
 * @param budgetMillis time in ms that the sender waits for a reply from now on; 0 if it wants none
 */
public record Envelope(
    NodeId from, long startMillis, long sentMillis, int budgetMillis, PeerMessage message) {}
