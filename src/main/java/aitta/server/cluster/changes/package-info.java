/**
 * The support that both engines provide for change feeds: notifications that a key has changed on
 * this node, and the replica start ids from which cursors are built. It is not part of the Dynamo
 * paper.
 *
 * <p>Invariants: a notification is sent only after the change is readable, and its listener never
 * blocks the writer. No two starts of a range have the same id.
 */
package aitta.server.cluster.changes;
