/**
 * The engine for eventual buckets. Dynamo, SOSP 2007, section 4.
 *
 * <p>A coordinator ({@code coordinator}) sends each request to the replicas of its key ({@code
 * replica}). Fallback nodes keep the writes for unreachable owners ({@code hint}), {@code
 * antientropy} repairs replicas, and {@code ownership} starts and stops replicas as ranges move.
 * {@link aitta.server.eventual.ReplicaRouter} finds this node's replica of a range.
 *
 * <p>Invariant: the siblings of a key change only through a single merge function, which is
 * commutative, associative and idempotent, or through the garbage collection of tombstones that all
 * owners have.
 */
package aitta.server.eventual;
