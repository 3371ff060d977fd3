/**
 * Hinted handoff: writes for unreachable replicas are stored on other nodes until the replicas have
 * them. Dynamo, SOSP 2007, section 4.6.
 *
 * <p>Each node has one event-sourced {@link aitta.server.eventual.hint.HintStore}. Its parent,
 * {@link aitta.server.eventual.hint.HintedHandoff}, reads and delivers the hints. Writes for one
 * target node and key are merged into one hint.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A hint is acknowledged once it is on disk. It then counts towards {@code w}, unless the
 *       write is strict, this node is an owner, or the hint's target is already counted. A full
 *       store refuses new hints.
 *   <li>With the two exceptions below, a hint is deleted only after its target, or an owner that
 *       replaced the target, has acknowledged all of its versions. A node that leaves the ring may
 *       hand its hints over to another node.
 *   <li>Once a hint and its newest version exceed the maximum age, the hint is dropped if its
 *       versions are on a caught-up majority of the owners, or on this node as a caught-up owner.
 *   <li>Copied directories and damaged tables may have hints that tombstone garbage collection did
 *       not see. Such hints are dropped if they are older than the tombstone grace period, because
 *       they could resurrect deleted keys.
 *   <li>A fallback node creates versions under a random writer id per key. It uses that id only
 *       while its hints include all dots of the id, because a context entry covers all earlier dots
 *       of its writer.
 * </ul>
 */
package aitta.server.eventual.hint;
