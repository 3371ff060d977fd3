/**
 * The requests and responses that nodes send each other, as immutable records.
 *
 * <p>Invariants: a response repeats the id of its request; id 0 means that no response is wanted;
 * every message has a wire format in {@code PeerFormat}, and a sample in the tests.
 */
package aitta.server.cluster.peer.message;
