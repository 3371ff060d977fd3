/**
 * Service discovery for clients that fail over through Redis Sentinel.
 *
 * <p>Every node serves every key, so the "master" is only the node that such clients connect to.
 * Naming the wrong one can cost availability but never consistency, and the nodes therefore need no
 * agreement: each derives the name from its own view of the cluster.
 */
package aitta.server.frontend.redis.sentinel;
