/**
 * The HTTP API of a node. It translates requests into calls of {@link aitta.server.store.Store} and
 * their outcomes into responses, and contains no storage or replication logic.
 *
 * <p>{@code RequestHandler} admits each request and passes it to {@code ApiRoutes}, a tree of Pekko
 * HTTP's Routing DSL. The handler at a leaf reads parameters, headers and body, calls the store,
 * and builds the response.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Every request receives a response, which is a {@link aitta.api.Problem} on failure. An
 *       exception in a handler does not close the connection.
 *   <li>Invalid input is refused before the store is called, and the response names the invalid
 *       part.
 *   <li>A key consists of the bytes of the raw request target, percent-decoded once and never
 *       normalized.
 *   <li>The requests of one connection are executed in order.
 *   <li>Concurrent requests and the memory for bodies are limited across all connections. A request
 *       beyond a limit receives a 429 immediately. No thread ever blocks.
 * </ul>
 *
 * <p>Dynamo, SOSP 2007, section 4.1, defines {@code get(key)} and {@code put(key, context,
 * object)}. In this API the context is an optional header, and siblings are returned with status
 * 300.
 */
package aitta.server.frontend.http;
