/**
 * Serves the administrative requests that concern the whole cluster or both engines: status
 * reports, repairs, decommissioning and removing nodes, and changing the replication plan or a
 * bucket's consistency. Membership changes are explicit, as in Dynamo, SOSP 2007, section 4.8.1.
 *
 * <p>Invariants: any node can serve any of these requests, and no request blocks the calling
 * thread. A membership change is persisted before it is confirmed. No node serves a bucket while
 * its consistency is changing.
 */
package aitta.server.store.admin;
