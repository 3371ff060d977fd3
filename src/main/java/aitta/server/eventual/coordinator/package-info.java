/**
 * Coordination of reads and writes: asks replicas, counts their replies, and answers each client by
 * its deadline. Dynamo, SOSP 2007, sections 4.5 and 4.6.
 *
 * <p>Rounds in {@link aitta.core.quorum} decide, coordinators send. An owner coordinates a write:
 * this node if it is one, else the first that can be reached and answers; if there is none, this
 * node coordinates as a fallback node. Requests on strong buckets go to {@link
 * aitta.server.strong.routing.LeaderCoordinator} instead.
 *
 * <p>Invariants: every request ends with one {@link aitta.core.quorum.Outcome} by its timeout;
 * requests in progress are bounded; a write stays in progress after its answer until every owner
 * has the version, or a hint for it is on disk; a write replaces only versions that were known when
 * its client still waited, however late a thread, a message or a whole machine goes on.
 */
package aitta.server.eventual.coordinator;
