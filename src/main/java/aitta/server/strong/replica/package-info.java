/**
 * The Raft replicas that hold strong buckets: one persistent actor for each owner of a range that
 * has strong objects. Ongaro, <em>Consensus: Bridging Theory and Practice</em>, 2014.
 *
 * <p>Start with {@link aitta.server.strong.replica.RaftReplica}, which has the commands, events and
 * state. It connects the pure {@link aitta.core.raft.RaftProtocol} to the journal and the network.
 * {@link aitta.server.strong.replica.RaftRouter} delivers its commands, and {@link
 * aitta.server.strong.replica.RaftSupervisor} starts and restarts it.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A response is sent only after a majority of the owners has stored the entry that it depends
 *       on. If it depends on no new entry, a majority has confirmed that this node still leads.
 *   <li>Objects change only by committed entries, in log order, by a snapshot, by filling a hole,
 *       or after an accepted loss. A table is never dropped because of damage.
 *   <li>An owner votes for the range's next replica set only after its log has an entry of the
 *       present epoch.
 * </ul>
 *
 * <p>A Raft replica has its own table and actor, separate from the range's eventual replica,
 * because merges, hints and repair must never touch its rows. All actors of a node share the
 * journal, so their concurrent writes cost one fsync.
 *
 * <p>When the owners of a range change, the Raft log of the old replica set ends, and a new log
 * starts with its final objects. The first leader of the new log needs a vote from every majority
 * of the old set. A range that permanently loses an owner therefore starts its log immediately,
 * even if it is unused, while those votes are still available.
 */
package aitta.server.strong.replica;
