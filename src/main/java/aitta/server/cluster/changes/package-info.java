/**
 * The support that both storage engines provide for change feeds: notifications that a key has
 * changed on this node, and the ids that identify each run of a replica in a feed cursor. It is not
 * part of the Dynamo paper.
 *
 * <p>Invariants: a notification is sent only after the change is readable, and its listener never
 * blocks the writer. Each time a replica of a range starts, it gets an id that the range has never
 * had.
 */
package aitta.server.cluster.changes;
