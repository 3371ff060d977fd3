/**
 * The Redis front end: connections, and the commands that concern the connection, the server or the
 * cluster. The Dynamo paper has no counterpart.
 *
 * <p>This front end serves the same objects as the HTTP API, on two ports. On the plain
 * (non-cluster) port, database n is the strong bucket {@code redis-n}, which is stored in a single
 * key range. On the Redis Cluster port, all clients use the bucket {@code redis-cluster}, whose
 * hash slots are spread over many ranges.
 *
 * <p>A data command is validated here and executed by the leader of its keys' range; see {@link
 * aitta.server.frontend.redis.command}. The leader's reply goes to the client unchanged.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The commands of one connection take effect in the order of their arrival. Consecutive
 *       commands for one range are committed together; see {@code Pipeline}. Only reads on the
 *       cluster port can overtake each other.
 *   <li>{@code TRYAGAIN}, {@code CLUSTERDOWN} and {@code LOADING} are returned only if a retry
 *       cannot apply a write twice, because some clients retry on these errors automatically.
 *   <li>The memory of each connection is bounded, and so is the total of all connections.
 * </ul>
 */
package aitta.server.frontend.redis;
