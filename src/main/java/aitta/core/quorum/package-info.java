/**
 * The state machines (rounds) of quorum reads and writes, which decide when enough replicas have
 * responded. Dynamo, SOSP 2007, sections 4.5 and 4.6.
 *
 * <p>A round consumes responses, refusals and timeouts, and returns the next step for a coordinator
 * to execute. Rounds use no actor, network or clock. Their decisions depend on which responses have
 * arrived, not on the order of arrival.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A node counts once towards a quorum, however many replicas or hints it holds. With {@code
 *       strict}, only owners count.
 *   <li>A write round ends with the version, or a hint for it, stored for every owner, as long as
 *       any node accepts hints.
 * </ul>
 *
 * <p>Unlike in the paper, a read contacts r replicas instead of all N, and asks all but one of them
 * only for a digest. If a replica is slow, the read sends a hedged request to one more (Dean and
 * Barroso, <em>The Tail at Scale</em>, 2013).
 *
 * <p>A context with more than 32 entries reaches the client as an abbreviated token, which names
 * only the versions that the client saw. The next write fetches their history from an owner. For
 * example, B and C have b1, which replaced a1, while A still has a1. A client reads b1 and writes
 * through A. A learns from B that b1 covers a1, so the new version replaces both. If no owner
 * supplies the history, the write replaces only b1, and A shows a1 until it is repaired.
 */
package aitta.core.quorum;
