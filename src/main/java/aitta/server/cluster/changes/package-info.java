/**
 * What both engines provide for change feeds: signals that a key has changed on this node, and ids
 * for the starts of replicas, from which cursors are built. It is not part of the Dynamo paper.
 *
 * <p>Invariants: a signal comes only after the change can be read, and its listener never blocks
 * the writer. No two starts of a range have the same id.
 */
package aitta.server.cluster.changes;
