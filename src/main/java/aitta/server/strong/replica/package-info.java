/**
 * Logs of key ranges, in which strong buckets live: one persistent actor for each owner of a range
 * that has strong objects.
 *
 * <p>{@link aitta.core.raft.RaftProtocol} decides what is agreed on, {@link aitta.core.strong} what
 * a request does. {@link aitta.server.strong.replica.RaftReplica} connects both with disk and
 * network: where it leads, {@link aitta.server.strong.execution.LeaderExecution} runs all that
 * waits, one after the other, and what they change becomes one entry. The more there is to do, the
 * cheaper each request.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>No answer leaves before a majority of the owners has on disk what it rests on, or, where it
 *       rests on nothing new, has confirmed that this node still leads.
 *   <li>Rows of objects change by decided entries alone, in their order. An entry is written once:
 *       the event that applies it names it ({@link aitta.server.strong.table.RaftTable}).
 *   <li>An owner votes for the range's next replica set only once its log has begun the present
 *       epoch.
 * </ul>
 *
 * <p>The log has a table and an actor of its own beside the {@link aitta.server.replica replica},
 * since nothing that replicas do (joins, hints, tombstones, repair) may touch its rows. Both share
 * the journal, so a group of waiting events costs one fsync.
 */
package aitta.server.strong.replica;
