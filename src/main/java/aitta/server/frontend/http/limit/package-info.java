/**
 * Bounds what HTTP requests may consume: concurrent store calls, memory for bodies, and time.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A request that would exceed a limit on calls or memory is refused immediately with 429.
 *   <li>Every store call has a deadline, after which the client receives a response anyway.
 *   <li>A refusal reaches a client that is still sending its body: the rest of the body is read and
 *       discarded, within limits, before the connection closes.
 * </ul>
 */
package aitta.server.frontend.http.limit;
