/**
 * Parts that all routes share: reading of targets, headers and bodies, access checks, limits, and
 * building of answers.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A refusal reaches its client even if that client is still writing its body: the rest is
 *       read and discarded within limits ({@code UnreadBody}) before the connection ends.
 *   <li>Content types, keys and values are kept byte for byte; Pekko's models of them are bypassed
 *       where they would lose something.
 *   <li>Access is checked before anything of a body is read.
 *   <li>A call of the backend has a deadline, after which the client gets an answer anyway.
 * </ul>
 */
package aitta.server.frontend.http.message;
