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
 *
 * <p>After a failover, the new owner may report an older state of a key until it has caught up. The
 * client therefore receives a cursor for the new owner before any of its changes. Resuming from the
 * previous owner's cursor would never correct that state. Because a change of owners repeats
 * changes, every node continues a cursor at the owner that issued it for as long as that owner
 * responds.
 *
 * <p>A rollback removes changes without a delete that could be reported, so it must expire the
 * cursors that have seen them. The leader of a strong range, or the owner that issued an eventual
 * position, checks that its history contains the position. The check is skipped in an owner's first
 * run after it lost its replica. A copied data directory continues no earlier position, and a
 * restored cluster signs cursors with a new secret. A cursor also expires after 128 restarts or
 * changes of leader.
 */
package aitta.server.store.feed;
