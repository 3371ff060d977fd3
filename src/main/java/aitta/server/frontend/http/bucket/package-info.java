/**
 * Handlers for buckets: their properties, listings of buckets and keys, change feeds, and deletion
 * by prefix.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A listing is either complete or fails visibly: an incomplete page becomes a 503, and an
 *       incomplete stream aborts its connection.
 *   <li>A listing contains only buckets that the access token may read, and its cursors reveal no
 *       others.
 *   <li>Streams use constant memory, regardless of the number of keys.
 * </ul>
 *
 * <p>Dynamo has neither buckets nor listings.
 */
package aitta.server.frontend.http.bucket;
