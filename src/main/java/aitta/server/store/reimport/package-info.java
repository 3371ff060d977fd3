/**
 * Recovers the data that only a removed node holds, when that node comes back. The node's old data
 * directory is orphaned, because it reflects nothing that happened after the removal. It may still
 * hold writes that only this node acknowledged while it was partitioned. Dynamo, SOSP 2007, does
 * not cover this case.
 *
 * <p>The node reads its orphaned hints and replicas, and compares them with the current owners. It
 * skips the siblings that the owners already know. The owners merge the other siblings, as in a
 * restore from a backup; the merge is idempotent.
 *
 * <p>The risk is resurrecting a version whose tombstone was collected after the node was removed.
 * Siblings are therefore re-imported only if no collected tombstone can have covered them. {@link
 * aitta.server.store.reimport.ReimportDecision} establishes that in one of three ways:
 *
 * <ul>
 *   <li>The siblings are all tombstones, which cannot resurrect anything.
 *   <li>The range has had no tombstone collection since the removal. The owner's collection number
 *       is fetched after its siblings.
 *   <li>The versions that the owner lacks are younger than the tombstone grace period. A delete has
 *       a later hybrid timestamp than the version that it deletes, and its tombstone is kept for at
 *       least the grace period. This case relies on clocks, and allows for the maximum skew that
 *       nodes accept.
 * </ul>
 *
 * <p>All other data stays in the directory. It is also written there in the format of {@code aitta
 * import} ({@link aitta.server.store.reimport.UnclaimedData}) for an operator to decide about, and
 * an error is logged.
 *
 * <p>Invariants: nothing in an orphaned directory is deleted. A directory counts as done only when
 * each of its siblings is known to the owners, persisted by a quorum of them, or written to the
 * import files.
 */
package aitta.server.store.reimport;
