/**
 * Messages between nodes: their types, their bytes, and the way they are sent.
 *
 * <p>All messages to a node go to two fixed actors ({@code PeerEndpoint}), so the transport keeps
 * two paths per node. Each travels in an {@code Envelope} with its sender, its time of sending, and
 * how long the sender waits for a reply; questions past their deadline are dropped. Large messages
 * go as {@code Chunk}s through a separate channel, so that heartbeats and gossip never wait behind
 * a value. If the link to a node fails, {@code Relays} sends its messages through a third node.
 *
 * <p>After a broken link works again, it delivers old messages. Carrying them out late is
 * dangerous: a late write could replace newer ones, a late hint could bring back deleted data. So a
 * node estimates how late each message is, without relying on synchronized clocks ({@code
 * MessageDelayEstimate}), and holds back questions of a restarted peer until it can ({@code
 * Handshake}).
 *
 * <p>Invariants: a question gets one reply, or none once its deadline has passed; a message that
 * cannot be read affects no other; an envelope with an unknown format number is refused.
 */
package aitta.server.cluster.peer;
