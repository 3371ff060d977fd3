/**
 * Messaging between nodes: encoding, transport and the correlation of requests with responses.
 *
 * <p>All messages for a node go to two well-known actors ({@code PeerEndpoint}), so the transport
 * keeps only two actor paths per node. Each message travels in an {@code Envelope} with its sender,
 * send time and timeout. Expired requests are dropped. Large messages are sent as {@code Chunk}s on
 * a separate channel, so that they never delay heartbeats or gossip. If the link to a node fails,
 * {@code Relays} routes messages through a third node.
 *
 * <p>When a broken link recovers, it delivers old messages. Executing them is dangerous: a late
 * write could replace newer data, and a late hint could resurrect deleted data. A node therefore
 * estimates the delay of each message without relying on synchronized clocks ({@code
 * MessageDelayEstimate}). It buffers the requests of a restarted peer until it can make that
 * estimate ({@code Handshake}).
 *
 * <p>Invariants: a request gets a response, or none once its deadline has passed. An unreadable
 * message does not affect other messages. An envelope with an unknown format version is rejected.
 */
package aitta.server.cluster.peer;
