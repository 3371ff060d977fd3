/**
 * Serves operators' requests that concern the whole cluster or both engines: status reports,
 * repairs, leaving and removing nodes, and changing a bucket's consistency. Membership changes are
 * explicit, as in Dynamo, SOSP 2007, section 4.8.1.
 *
 * <p>Invariants: any node can serve any of these requests, and none blocks the calling thread. A
 * membership change is on disk before it is confirmed. No node serves a bucket while its
 * consistency changes.
 */
package aitta.server.store.admin;
