/**
 * Executes the requests of the HTTP API on the objects of a strong bucket, and the background
 * cleanup of expired and deleted objects. Both run on the leader, within one Raft log entry.
 *
 * <ul>
 *   <li>A request or batch takes effect completely or not at all.
 *   <li>A write that is repeated with the same request id returns its first response and has no
 *       second effect (Ongaro, 2014, section 6.3).
 *   <li>Each cleanup step changes a bounded number of rows.
 * </ul>
 */
package aitta.core.strong.request;
