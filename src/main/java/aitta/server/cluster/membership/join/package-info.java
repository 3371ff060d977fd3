/**
 * Decides which nodes belong together, and how a node enters its Pekko cluster. Dynamo, SOSP 2007,
 * section 4.8.2. {@link aitta.server.cluster.membership.Membership} gathers the facts and executes
 * the decisions.
 *
 * <p>Invariants: a node joins only a cluster with its own ring and a compatible configuration. A
 * Pekko cluster is formed only if no member of the ring is in one, so clusters never have to merge.
 */
package aitta.server.cluster.membership.join;
