/**
 * Routes for the objects of a bucket: single keys, their fields, and batches.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A write supersedes the versions in its context token, or without a token all versions known
 *       to the owners; an outcome carries the context for the next write (Dynamo, SOSP 2007,
 *       section 4.4).
 *   <li>An operation that needs a strong bucket is refused in an eventual bucket before it is
 *       submitted. A precondition is never ignored.
 *   <li>The outcome of a write is always reported, even where there is no room for a value or no
 *       accepted form for siblings.
 *   <li>The operations of a batch are independent; those of one key are carried out in order.
 * </ul>
 */
package aitta.server.frontend.http.object;
