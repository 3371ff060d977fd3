/**
 * Decides how a node enters its cluster, and how clusters that formed separately merge. Dynamo,
 * SOSP 2007, section 4.8.2. {@link aitta.server.cluster.membership.Membership} gathers the facts
 * and executes the decisions.
 *
 * <p>Invariants: a node joins only a cluster with a compatible configuration. Clusters merge only
 * if they have the same ring, and both sides agree on which of them dissolves.
 */
package aitta.server.cluster.membership.join;
