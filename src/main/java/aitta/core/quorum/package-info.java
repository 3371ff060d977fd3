/**
 * Quorums: requests for one key or a page of keys, their outcomes, and the rounds that decide when
 * enough replicas have answered. Dynamo, SOSP 2007, sections 4.5 and 4.6.
 *
 * <p>A round takes replies, refusals and timeouts, and returns the next step; a coordinator sends
 * it. Rounds know no actor, network or clock, and depend on which replies are in, not on their
 * order.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A node counts once, whatever number of replicas or hints it holds. With {@code strict},
 *       only owners count.
 *   <li>A write round ends with the version, or a hint for it, stored for every owner, as long as
 *       any node accepts hints.
 *   <li>A request contains everything it depends on, the bucket's properties included, so that it
 *       means the same at every coordinator.
 * </ul>
 *
 * <p>Departures: a read asks r replicas, not all N, and all but one of them for digests. When one
 * is slow, the read asks one more: Dean and Barroso, <em>The Tail at Scale</em>, 2013.
 *
 * <p>A context with more than 32 entries reaches the client as an abbreviated token, which names
 * only the versions that the client saw. The next write fetches their history from an owner. For
 * example, B and C have b1, which replaced a1, while A still has a1. A client reads b1 and writes
 * through A. A learns from B that b1 covers a1, so the new version replaces both. If no owner
 * supplies the history, the write replaces only b1, and A shows a1 until it is repaired.
 */
package aitta.core.quorum;
