/**
 * Replicas of key ranges: one owner's data of a range, its reads, writes and votes. Dynamo, SOSP
 * 2007, section 4.3.
 *
 * <p>Each replica is one persistent actor, {@link aitta.server.eventual.replica.RangeReplica}, with
 * its event log {@link aitta.server.persistence.RowLog} inside. {@link
 * aitta.server.eventual.replica.ReplicaState} decides. The actor keeps answering while an event is
 * written, and all writes that come meanwhile become the next event. So one fsync serves them all,
 * without a delay to form groups.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Reads return only what is on disk. {@link aitta.server.eventual.replica.MemoryReads} serves
 *       cached siblings without the actor, and only from caught-up replicas under their current
 *       epoch.
 *   <li>An event has the resulting siblings, so replay only puts rows. It is applied once the
 *       journal has confirmed it.
 *   <li>Each start of the log assigns versions under fresh writer ids: peers may have dots that
 *       this replica has lost. Plain overwrites have one of their own, so that each supersedes
 *       those that were prepared for other nodes and may be stored later.
 *   <li>A new version is sent with all siblings, written or not, since a context entry {@code i:n}
 *       covers every earlier dot of writer i on that key. A replica that is not caught up sends
 *       only siblings from after its start ({@link aitta.server.eventual.replica.SentSiblings}):
 *       older ones may have been deleted, and their tombstones collected.
 * </ul>
 *
 * <p>Departure from the paper: replicas exchange all siblings of a key instead of single versions,
 * since only these can be joined without gaps.
 */
package aitta.server.eventual.replica;
