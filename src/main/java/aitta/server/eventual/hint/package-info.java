/**
 * Hinted handoff: writes for unreachable replicas are stored elsewhere until the replicas have
 * them. Dynamo, SOSP 2007, section 4.6.
 *
 * <p>Each node has one event-sourced {@link aitta.server.eventual.hint.HintStore}. Its parent,
 * {@link aitta.server.eventual.hint.HintedHandoff}, reads and delivers the hints. Writes for one
 * target and key are merged into one hint.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A hint is acknowledged once it is on disk, and then counts towards {@code w}, unless the
 *       write is strict, this node is an owner, or its target is already counted. A full store
 *       refuses.
 *   <li>Except as said below, a hint is deleted only after its target, or an owner that takes its
 *       place, has acknowledged siblings that include it. A node that leaves the ring may pass it
 *       on to another node.
 *   <li>Once a hint and its newest version are past the maximum age, the hint is dropped if a
 *       majority of the owners, or this node as an owner, has its version and is caught up, and
 *       kept otherwise.
 *   <li>Copied directories and damaged tables may have hints that tombstone garbage collection did
 *       not see. Those older than the retention of tombstones are dropped, or deleted keys would
 *       return.
 *   <li>A fallback node assigns versions under a writer id that is drawn for one key and used only
 *       while the hints here include all its dots: a context entry covers all earlier dots of its
 *       writer.
 * </ul>
 */
package aitta.server.eventual.hint;
