/**
 * HTTP API of a node: translates requests to calls of {@link aitta.server.store.Store}, and
 * outcomes to answers. Decides nothing about data.
 *
 * <p>{@code RequestHandler} admits each request and passes it to {@code ApiRoutes}, a tree of Pekko
 * HTTP's Routing DSL. The handler at a leaf reads parameters, headers and body, calls the store,
 * and builds the response.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Every request is answered, with a {@link aitta.api.Problem} where it failed; no exception
 *       ends a connection.
 *   <li>Invalid input is refused before the store is called, and the answer names the wrong part.
 *   <li>A key is the bytes of the raw request target, percent-decoded once. No library has
 *       normalized them.
 *   <li>The requests of one connection are carried out in order.
 *   <li>Concurrent requests and bytes of bodies are limited over all connections; past a limit the
 *       answer is an immediate 429. No thread ever waits.
 * </ul>
 *
 * <p>Dynamo, SOSP 2007, section 4.1, has {@code get(key)} and {@code put(key, context, object)}.
 * Here the context is a header, a {@code put} without one is allowed, and siblings are a 300.
 */
package aitta.server.frontend.http;
