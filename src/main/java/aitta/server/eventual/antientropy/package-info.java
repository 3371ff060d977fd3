/**
 * Repairs differences between the replicas of a range, lets replicas catch up after a loss, and
 * collects tombstones. Dynamo, SOSP 2007, section 4.7.
 *
 * <p>Decisions, each with the actor that runs it: {@link
 * aitta.server.eventual.antientropy.ExchangeRound} compares two replicas and brings each what it
 * lacks; {@link aitta.server.eventual.antientropy.RecoverySupervisor} has restarted replicas
 * verified by the other owners, and lets those that lost something catch up; {@link
 * aitta.server.eventual.antientropy.TombstoneCollector} frees the space of deletes. {@link
 * aitta.server.eventual.antientropy.RepairScheduler} runs a node's exchanges, {@link
 * aitta.server.store.sharding.RangeSteward} schedules exchanges and collections.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>An exchange stores nothing but joins, so losing, repeating or crossing it with writes does
 *       no harm. No side is sent what it has.
 *   <li>Replicas in sync cost one small message, and no disk is read.
 *   <li>Tombstones that one side has collected are collected by the other before anything is
 *       joined. A replica that was away for longer is not joined at all: it is dropped and rebuilt.
 *   <li>A replica has caught up after exchanges with n − w + 1 other owners that have: every quorum
 *       has one of them, so they hold every acknowledged write. Where a disk was lost and the range
 *       has fewer owners than it should, all nodes of the ring are asked as well: one may have left
 *       a moment ago with a write that the others need not have. After a forced reconfiguration
 *       nobody may have it all, and an operator has to accept the loss.
 *   <li>An unverified replica counts as caught up once every other owner that can be reached, one
 *       at least, has confirmed that it never saw it further. What it stores until then proves
 *       nothing, not after another restart either. So a disk that was set back is found out if one
 *       of these owners was there when the lost writes were acknowledged. One case escapes: a disk
 *       that was set back as a whole, directory fingerprint included, while only owners that were
 *       away then can be reached. A copied directory is known by its fingerprint, and confirmations
 *       alone do not make its replicas caught up: they also need exchanges as after a loss, or with
 *       all other owners. So a cluster whose directories were all copied, as by snapshots, serves
 *       again by itself.
 *   <li>A replica that is catching up confirms nobody, as what it knew may be gone. The exception
 *       is a new owner that was added to a lone one and has lost nothing since: nobody else could
 *       confirm that one. An owner that took the place of one of two may catch up with that former
 *       owner alone, which had everything.
 *   <li>A key is forgotten by one decision of all owners, each of them caught up and holding
 *       exactly the same, after the settle time has passed and no member of the ring keeps a hint;
 *       never by age alone, never by a read.
 *   <li>Requests wait for none of this. A steward only proposes: without one the owners go on alone
 *       after three intervals, and two of them do no harm.
 * </ul>
 *
 * <p>Departures: the paper compares per virtual node, at a rate of its own choice; here each pair
 * of owners compares a range once an interval, begun by the one that comes first in the replica
 * set. The paper says neither how deletes end, nor how a node that lost its disk is kept from
 * answering as if it had not. Stewards live by Pekko's sharding, which stands still while a member
 * cannot be reached; so the owners do not depend on them.
 */
package aitta.server.eventual.antientropy;
