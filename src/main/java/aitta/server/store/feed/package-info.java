/**
 * Feeds: clients that follow the changes of a bucket. Not in the Dynamo paper; in the line of
 * CouchDB's {@code _changes}. Owners number what they take in ({@link aitta.core.feed}); this
 * folder asks them, for all clients of a node.
 *
 * <p>{@link aitta.server.store.feed.FollowedBucket} decides whom to ask and who is told, {@link
 * aitta.server.store.feed.Feeds} does it. {@link aitta.server.cluster.changes.ChangeSignals}
 * reports each change on this node's disk to {@link aitta.server.store.feed.Watchers}, which tells
 * the nodes that follow the bucket.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>What is told comes from an owner's answer, never from a signal: those only say when to ask.
 *       A signal that is lost counts as one about everything.
 *   <li>A cursor is behind what was told before it, and before all else.
 *   <li>A reader shares the course of the others in a range only once it was told all that they
 *       were, by the numbers of one owner. A reader never changes owners in order to share a
 *       course.
 *   <li>Silent clients cost nothing but the empty lines that they are sent: each node has one open
 *       question to each other one, however many there are.
 *   <li>What waits for one client is bounded. A slow one reads by itself, and holds up nobody.
 * </ul>
 */
package aitta.server.store.feed;
