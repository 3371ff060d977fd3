/**
 * Brings back what a removed node had and nobody else has, when the node returns. Its data
 * directory is orphaned, as it knows nothing of what came after; but it may hold writes that only
 * this node acknowledged, while it was cut off. Dynamo, SOSP 2007, has no such case.
 *
 * <p>The node reads its orphaned hints and replicas, and compares them with the owners of today.
 * Siblings that the owners know are skipped. The others are joined by the owners, as in a restore
 * from a backup; doing so twice does no harm.
 *
 * <p>The danger is a version whose tombstone was collected after the node was removed: it would
 * come back. So siblings are re-imported only where no collected tombstone can have covered them.
 * {@link aitta.server.store.reimport.ReimportOffer} finds that in one of three ways:
 *
 * <ul>
 *   <li>They are tombstones alone, which bring nothing back.
 *   <li>The range had no tombstone garbage collection since. The owner is asked for that after it
 *       was asked for the siblings.
 *   <li>The versions that the owner lacks are younger than the grace time of tombstones. A delete
 *       has a later hybrid time than what it deletes, and its tombstone is kept for the grace time
 *       at least. This relies on clocks, with the greatest skew that nodes adopt.
 * </ul>
 *
 * <p>The rest stays in the directory, and is also written there as lines that the verb {@code
 * import} reads ({@link aitta.server.store.reimport.UnclaimedData}), for an operator to decide. The
 * log reports it as an error.
 *
 * <p>Invariants: nothing in an orphaned directory is deleted. One counts as done only when each of
 * its siblings is known to the owners, on disk at a quorum of them, or among those lines.
 */
package aitta.server.store.reimport;
