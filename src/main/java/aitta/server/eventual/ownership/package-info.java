/**
 * Starts and stops this node's replicas when the owners of a range change. This package transfers
 * data to the replica of a future owner, and hands off the replica of a former owner. Dynamo, SOSP
 * 2007, section 4.9. {@link aitta.server.cluster.handoff} decides the changes.
 *
 * <p>Invariant: a former owner drops its replica only when a quorum of the new owners has all of
 * its data, or when the replica has missed rounds of tombstone garbage collection and could
 * resurrect deleted keys.
 */
package aitta.server.eventual.ownership;
