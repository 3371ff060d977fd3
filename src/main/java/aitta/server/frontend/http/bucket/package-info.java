/**
 * Routes for buckets: their properties, listings of buckets and keys, and deletion by prefix.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A listing is complete or fails: an incomplete page is a 503, an incomplete stream ends with
 *       a cut connection.
 *   <li>A listing shows only buckets that its token may read; cursors don't reveal others either.
 *   <li>Streams use constant memory, whatever the number of keys.
 * </ul>
 *
 * <p>Dynamo has neither buckets nor listings.
 */
package aitta.server.frontend.http.bucket;
