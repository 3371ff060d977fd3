/**
 * Positions in the change feed of a range, and their translation when a client fails over to
 * another owner. The Dynamo paper has no change feeds.
 *
 * <p>Each owner numbers the changes that it stores in its own order, and keeps only the newest
 * change of each key. A {@link aitta.core.feed.FeedPosition} is therefore meaningful only to the
 * owner that issued it. Each anti-entropy exchange gives both owners a {@link
 * aitta.core.feed.FeedSyncPoint}, which {@link aitta.core.feed.KnownFeedPositions} uses to
 * translate positions.
 *
 * <p>For example, owners A and B synchronize when A is at change 90 and B is at change 40. A client
 * follows A up to 100, and then A dies. B has recorded that A at 90 had everything that B had at
 * 40. The client therefore resumes at B from 40. It may receive B's later changes a second time,
 * but it misses nothing.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Every acknowledged write eventually reaches each owner and gets a change number there. If
 *       that number is at or after the client's position, the client will receive the write.
 *       Otherwise the previous owner has already delivered it.
 *   <li>A change number is valid only together with the id of the replica's run (its
 *       <em>incarnation</em>) that issued it. A crash may lose the last journal events, whose
 *       numbers are then reused.
 *   <li>A key that changes moves to the end of the feed, and that change may be lost. After a
 *       failover or restart, a client therefore resumes from where it last reached the end of the
 *       feed.
 *   <li>A client that may have missed a delete is refused once the tombstone has been
 *       garbage-collected. During an initial read, only deletes after the start of that read count,
 *       because the client has never seen the keys deleted earlier.
 *   <li>If an owner no longer has the changes before a position that it issued, its replica was
 *       rolled back, and the position is refused.
 * </ul>
 *
 * <p>{@code ReaderSearchTest} checks these rules for all short histories of two owners and for many
 * random long ones.
 *
 * <p>The owners of a strong bucket apply the same Raft entries in the same order. Their change
 * numbers derive from those entries, so no translation is needed.
 */
package aitta.core.feed;
