/**
 * Replicas of key ranges: one owner's data of a range, with its reads, writes and Paxos votes on
 * changes of owners. Dynamo, SOSP 2007, section 4.3.
 *
 * <p>Start with {@link aitta.server.eventual.replica.RangeReplica}, the event-sourced actor. Its
 * parent, {@link aitta.server.eventual.replica.ReplicaGuardian}, serves reads and queues commands
 * while the replica persists. The queued commands are then persisted together, so one fsync serves
 * them all and no write is delayed to form a group.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Reads return only what the journal has confirmed. {@link
 *       aitta.server.eventual.replica.MemoryReads} serves cached siblings without any actor, but
 *       only if the replica is caught up and the request has the current epoch.
 *   <li>Rows are derived from the events and the earlier rows only, so a replay derives the same
 *       rows. Only the repair of a damaged table writes rows outside of events.
 *   <li>A replica uses fresh writer ids after every restart, because peers may have dots that this
 *       replica has lost.
 *   <li>A new version is sent with all siblings, durable or not, since a context entry {@code i:n}
 *       covers every earlier dot of writer i on that key. A replica that is not caught up sends
 *       only siblings created since it started ({@link
 *       aitta.server.eventual.replica.SentSiblings}), because older siblings may have been deleted
 *       and their tombstones garbage-collected.
 * </ul>
 *
 * <p>Unlike in the paper, replicas exchange all siblings of a key instead of single versions, since
 * only whole sets can be merged without gaps.
 *
 * <p>If persisting a batch takes more than a second, the node leaves the coordination of new writes
 * in that range to the other owners.
 */
package aitta.server.eventual.replica;
