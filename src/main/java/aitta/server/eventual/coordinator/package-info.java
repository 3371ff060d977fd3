/**
 * Coordinator actors, which fan reads and writes of eventual buckets out to replicas and count
 * their responses. Dynamo, SOSP 2007, sections 4.5 and 4.6. Start with {@code CoordinatorActor}.
 *
 * <p>The rounds in {@link aitta.core.quorum} decide, and the classes here send. Any node
 * coordinates a read. An owner coordinates a write: this node if it is one, otherwise the first
 * that responds. If no owner does, this node coordinates as a fallback node.
 *
 * <p>Invariants: a write stays in progress after its outcome until every owner has the version or a
 * hint for it is on disk; a write replaces only versions that were known while its client still
 * waited (guarantee 8); a change of owners delays a sloppy request but does not fail it (guarantee
 * 4).
 */
package aitta.server.eventual.coordinator;
