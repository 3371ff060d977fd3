/**
 * What the HTTP and Redis front ends share: client connections and admission control.
 *
 * <p>This package replaces Pekko's TCP binding because of the guarantee "no late writes": a write
 * whose client has given up must not replace data that was written afterwards, however long this
 * process was paused. Pekko reads a socket in an actor, so a request that was buffered during a
 * pause would run before the actor notices that the client has disconnected. Here any thread can
 * read the socket directly to check whether the client is still connected. The Dynamo paper has no
 * counterpart.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Each socket belongs to one selector thread of its port, and no thread blocks on a single
 *       socket.
 *   <li>Bytes reach the protocol layer in the order of their arrival, whichever thread read them.
 *   <li>The read-ahead of each connection and the number of connections are bounded.
 * </ul>
 */
package aitta.server.frontend.connection;
