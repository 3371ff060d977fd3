/**
 * All uses of Pekko Cluster Sharding: background jobs that need one runner and must be addressable
 * from any node. {@link aitta.server.store.sharding.ShardedEntities} registers the two entity
 * types.
 *
 * <ul>
 *   <li>{@link aitta.server.store.sharding.RangeSteward} schedules the anti-entropy (Dynamo, SOSP
 *       2007, section 4.7) and tombstone collection of one range.
 *   <li>{@link aitta.server.store.sharding.BulkDeletion} runs one deletion by prefix. {@link
 *       aitta.server.store.sharding.Deletions} is the entry point, {@link
 *       aitta.server.store.sharding.DeletionDispatcher} chooses between the entity and the local
 *       node, and {@link aitta.server.store.sharding.DeletionRunner} does the work.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Nothing waits indefinitely for Cluster Sharding, which does not move the shards of an
 *       unreachable member. Owners repair by themselves when their steward is silent, and the node
 *       that accepted a deletion runs it if the entity does not respond. Reads, writes and backups
 *       do not use this package.
 *   <li>A deletion has at most one runner, which starts within seconds of the request or never. It
 *       is never resumed elsewhere.
 *   <li>A deletion starts no request after it has been reported as done or failed (guarantee 8).
 *       This relies on there being one instance of an entity: if an operator removes a node that is
 *       only paused, its deletion is reported as failed, but continues briefly if the node wakes
 *       within ten minutes.
 *   <li>Each node has at most four running deletions that it accepted, and remembers the last 100.
 *       An entity keeps its final report for at most an hour.
 * </ul>
 */
package aitta.server.store.sharding;
