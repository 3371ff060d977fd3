/**
 * The engine for eventual buckets. Dynamo, SOSP 2007, section 4.
 *
 * <p>A coordinator ({@code coordinator}) sends each request to the replicas of its key ({@code
 * replica}). Fallback nodes keep the writes for unreachable owners ({@code hint}), {@code
 * antientropy} repairs replicas, and {@code ownership} starts and stops them as ranges move. {@link
 * aitta.server.eventual.ReplicaRouter} finds this node's replica of a range.
 *
 * <p>Invariant: siblings only ever change by one merge, which is commutative, associative and
 * idempotent, or by the collection of tombstones that all owners have.
 */
package aitta.server.eventual;
