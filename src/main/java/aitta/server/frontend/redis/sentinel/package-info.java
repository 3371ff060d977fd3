/**
 * Service discovery for clients that fail over through Redis Sentinel.
 *
 * <p>Every node serves every key, so the "master" is only the node that such clients connect to.
 * Reporting the wrong master can cost availability but never consistency. The nodes therefore need
 * no agreement: each node chooses the master from its own view of the cluster.
 */
package aitta.server.frontend.redis.sentinel;
