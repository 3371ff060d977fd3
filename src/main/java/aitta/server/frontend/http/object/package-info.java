/**
 * Handlers for the objects of a bucket: single keys, their fields, and batches.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A write supersedes the versions in its context token or, without a token, all versions
 *       known to the owners. The response carries the context for the next write (Dynamo, SOSP
 *       2007, section 4.4).
 *   <li>An operation that needs a strong bucket is refused in an eventual bucket before it is
 *       submitted. A precondition is never ignored.
 *   <li>The outcome of a write is always reported, even if the memory limit is reached or the
 *       client accepts no format for siblings.
 *   <li>The operations of a non-atomic batch are independent, but those on the same key are
 *       executed in order.
 * </ul>
 */
package aitta.server.frontend.http.object;
