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
 *   <li>A write supersedes only versions that were known while its client was still waiting (the
 *       "no late writes" guarantee).
 *   <li>A change of owners can delay a sloppy request but does not fail it (the "always writable"
 *       guarantee).
 * </ul>
 *
 * <p>An overwrite without a context first replaces the versions that the coordinating replica
 * knows. If a quorum does not confirm that these were all, the coordinator reads the other versions
 * and assigns a second version that replaces them too. If a change of owners prevents either
 * assignment, the write starts over and also replaces what it has already sent.
 *
 * <p>If the owner to which a write was forwarded does not respond, the next owner receives the
 * write together with the dot that the first may have assigned, and replaces that version too.
 *
 * <p>An owner and the hint for it count as one copy, because delivery deletes the hint. A sloppy
 * request waits for a sealed owner only for {@code aitta.request.fallback-after}. The owner then
 * stores a write as a hint for itself, which counts towards w, and serves a read from its replica
 * and its hints.
 */
package aitta.server.eventual.coordinator;
