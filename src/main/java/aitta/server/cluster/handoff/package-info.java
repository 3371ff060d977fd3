/**
 * Moves ranges to where the ring wants them, while they are in use, by the decisions of {@link
 * aitta.core.ring.ReconfigurationRound}. Dynamo, SOSP 2007, section 4.9, moves ranges, too, but its
 * owners never agree on who owns what.
 *
 * <p>A range whose owners are not those of {@link aitta.core.ring.Ring#target} changes by one step
 * of {@link aitta.core.ring.NextReplicaSet} after the other:
 *
 * <ol>
 *   <li>The first owner that can be reached drives the step ({@link
 *       aitta.server.cluster.handoff.Rebalancer}). It asks the new owner for a pending replica,
 *       which fills itself by exchanges with the present owners, and goes on exchanging until it is
 *       needed ({@link aitta.server.eventual.ownership.NonOwnerReplica}). A broken exchange goes on
 *       where it was.
 *   <li>When the new owner is filled and the present ones are compared with each other, the next
 *       replica set is decided. An owner that has accepted it is sealed until it hears the
 *       decision: its replica takes no writes and answers no strict reads. That takes a round trip
 *       and an fsync.
 *   <li>All nodes hear of the new replica set: from the driver, from any replica asked under an
 *       older epoch, and by gossip. Coordinators repeat under the new one what they had asked under
 *       the old one.
 *   <li>The new owner takes writes at once. It answers strict reads after exchanges under the new
 *       epoch with as many owners as a quorum's write may have missed.
 *   <li>A former owner drops its replica when all reachable owners, a quorum at least, have all of
 *       it and have caught up. After 20 s it is enough that a quorum has all of it.
 * </ol>
 *
 * <p>After a forced reconfiguration no owner need have what a quorum acknowledged, so none has
 * caught up. They take ordinary requests; strict reads, and further changes, wait until an operator
 * has accepted the loss.
 *
 * <p>Decisions go into the ring a few times a second, many together: with Q = 4096 a fifth node
 * brings some 4000 of them, and merging or encoding a ring takes 1 to 2 ms.
 *
 * <p>Invariants: a replica is dropped only when a quorum of the newest replica set has all of it.
 * Nothing here is kept on disk: any owner can drive a step from what the others answer. A change
 * that takes longer than a minute is logged.
 */
package aitta.server.cluster.handoff;
