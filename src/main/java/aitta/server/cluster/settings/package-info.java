/**
 * Settings that are changed while the cluster runs: runtime settings of all nodes, and properties
 * of buckets. They are kept in one table, which Distributed Data replicates to every node.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A change is applied as a whole or refused as a whole.
 *   <li>A change is on the disk of the node that took it before it is acknowledged. Other nodes
 *       learn of it within seconds, or when they return.
 *   <li>Of two changes of one value the later one wins on every node, in whatever order they
 *       arrive.
 *   <li>The values of a bucket travel together: who has one of them has all that its writer had.
 *   <li>A runtime setting overrides each node's own configuration until it is removed.
 *   <li>Properties of buckets say how requests are treated, and never influence how versions are
 *       merged.
 * </ul>
 *
 * <p>Dynamo has no such thing: it is configured for each application (SOSP 2007, section 2.1).
 */
package aitta.server.cluster.settings;
