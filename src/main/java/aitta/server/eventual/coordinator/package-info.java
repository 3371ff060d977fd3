/**
 * Coordinator actors, which fan reads and writes of eventual buckets out to replicas and count
 * their responses. Dynamo, SOSP 2007, sections 4.5 and 4.6. Start with {@code CoordinatorActor}.
 *
 * <p>The state machines in {@link aitta.core.quorum} make the decisions, and the classes here send
 * the messages. Any node can coordinate a read. A write is coordinated by an owner: by this node if
 * it is an owner, otherwise by the first owner that responds. If no owner responds, this node
 * coordinates as a fallback node.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>After the client has its response, a write continues until every owner has the version or a
 *       hint for that owner is on disk.
 *   <li>A write supersedes only versions that were known before its deadline (the "no late writes"
 *       guarantee).
 *   <li>A change of owners can delay a sloppy request but does not fail it (the "always writable"
 *       guarantee).
 * </ul>
 *
 * <p>An overwrite without a causal context first replaces the versions that the coordinating
 * replica knows. If a quorum does not confirm that no other versions exist, the coordinator reads
 * the other versions and assigns a second version that replaces them too. If a change of owners
 * prevents either assignment, the write starts over and also replaces the versions that it has
 * already sent.
 *
 * <p>If owner A does not respond to a forwarded write, the write is forwarded to owner B together
 * with the dot that A may have assigned. B's version then replaces A's.
 *
 * <p>An owner's copy and a hint for that owner count only once towards the write quorum, because
 * the hint is deleted on delivery.
 *
 * <p>A replica is <em>sealed</em> while a change of owners is being decided. A sloppy request waits
 * for a sealed owner only for {@code aitta.request.fallback-after}. After that time, the owner
 * stores each write as a hint for itself, which counts towards the write quorum, and serves reads
 * from both its replica and its hints.
 */
package aitta.server.eventual.coordinator;
