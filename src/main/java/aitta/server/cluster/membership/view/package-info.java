/**
 * The data that describes the cluster: members, their reachability, the ring and the routes derived
 * from them. Dynamo, SOSP 2007, section 4.8. The actors in {@link aitta.server.cluster.membership}
 * produce it, and the rest of the node reads it.
 *
 * <p>Invariant: a {@link aitta.server.cluster.membership.view.ClusterView} is an immutable
 * snapshot, so all decisions that use one view agree with each other.
 */
package aitta.server.cluster.membership.view;
