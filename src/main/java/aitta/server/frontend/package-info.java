/**
 * The front ends, through which clients reach a node: the HTTP API ({@code http}) and the Redis
 * protocol ({@code redis}). Both use the client sockets and admission control in {@code
 * connection}, and both are counted by {@code metrics}. Dynamo, SOSP 2007, section 4.1, describes
 * the interface that the HTTP API implements.
 *
 * <p>A front end parses a request, checks the client's permissions, waits for admission, and calls
 * {@link aitta.server.store.Store}, which selects the storage engine for the bucket.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A request reaches the store only after it has been authorized.
 *   <li>Connections, queued requests and buffered bytes are bounded. An overloaded node refuses
 *       requests quickly instead of responding late.
 * </ul>
 */
package aitta.server.frontend;
