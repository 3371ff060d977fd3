/**
 * Moves ranges to their target owners while they remain in use. Each change is decided by a {@link
 * aitta.core.ring.ReconfigurationRound}. Dynamo (SOSP 2007, section 4.9) also moves ranges, but
 * without consensus on ownership.
 *
 * <p>If the owners of a range differ from {@link aitta.core.ring.Ring#target}, they change in a
 * series of {@link aitta.core.ring.NextReplicaSet} steps:
 *
 * <ol>
 *   <li>The first reachable owner drives the step ({@link
 *       aitta.server.cluster.handoff.Rebalancer}). It asks the new owner to create a pending
 *       replica, which copies the range from one owner, compares it with the others by
 *       anti-entropy, and keeps synchronizing until it is needed ({@link
 *       aitta.server.eventual.ownership.NonOwnerReplica}). After an interruption, anti-entropy
 *       fetches only the missing keys. The new owner then catches up with the Raft log as a
 *       learner.
 *   <li>When the new owner has its copy in both engines and the current owners have synchronized
 *       with each other, the next replica set is decided. An owner that has accepted the proposal
 *       is <em>sealed</em> until it learns the decision: its replica rejects writes and strict
 *       reads. This lasts one round trip and one fsync.
 *   <li>All nodes learn the new replica set from the driver, from any replica that they contact
 *       with an older epoch, or by gossip. Coordinators retry their pending requests in the new
 *       epoch.
 *   <li>The new owner accepts writes immediately. It serves strict reads once it has synchronized,
 *       in the new epoch, with enough owners to have every quorum write.
 *   <li>A former owner drops its replica when all reachable owners, and at least a quorum, have all
 *       of its data and have caught up. After 20 seconds, it is enough that a quorum and its
 *       successor have all of its data. Its Raft replica also waits for the successor.
 * </ol>
 *
 * <p>After a forced reconfiguration, the owners may lack writes that a quorum acknowledged, so none
 * counts as caught up. They serve ordinary requests, but strict reads and further changes wait
 * until an operator accepts the loss.
 *
 * <p>Decisions are merged into the ring in batches, a few times per second. With 4096 ranges,
 * adding a fifth node causes about 4000 decisions, and merging or encoding a ring takes 1 to 2 ms.
 *
 * <p>Invariants: a replica is dropped only when a quorum of the newest replica set has all of its
 * data. This package stores nothing on disk, so any owner can drive a step from the responses of
 * the others. A change that takes longer than a minute is logged.
 */
package aitta.server.cluster.handoff;
