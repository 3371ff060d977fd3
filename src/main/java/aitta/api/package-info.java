/**
 * The JSON documents and error types of the HTTP API, which the server, the client and the command
 * line share.
 *
 * <p>Each record has exactly the fields that the API specifies, with the same names and in the same
 * order. Unknown fields in a response are ignored, so an older client works with a newer node. The
 * server rejects unknown fields in requests (see {@code aitta.server.frontend.http}).
 *
 * <p>The Dynamo paper defines only {@code get()} and {@code put()} with a context (section 4.1).
 * The way in which contexts, conflicts and quorums map to HTTP is specific to Aitta.
 */
@NullMarked
package aitta.api;

import org.jspecify.annotations.NullMarked;
