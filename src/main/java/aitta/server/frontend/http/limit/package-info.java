/**
 * Bounds what HTTP requests may consume: concurrent store calls, memory for bodies, and time.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A body waits for its memory only for a limited time, and is then refused with 429.
 *   <li>Every store call has a deadline, after which the client receives a response anyway.
 *   <li>A refusal reaches a client that is still sending its body: the rest of the body is read and
 *       discarded, within limits, before the connection closes.
 * </ul>
 */
package aitta.server.frontend.http.limit;
