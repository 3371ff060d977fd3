/**
 * Connections of clients: accepts them, and carries their bytes to Pekko HTTP and back.
 *
 * <p>Pekko's own TCP layer reads a connection in an actor, so that the end of one is known only
 * when its turn comes. Here any thread can find out from the socket itself whether a client still
 * waits. A write that its client has given up must not replace what was written since, however long
 * this process stood still.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>One thread waits for all sockets and reads them; none ever waits for one socket.
 *   <li>Bytes reach the HTTP layer in the order in which they came, whoever has read them.
 *   <li>What is read ahead of the HTTP layer is bounded for each connection, and so is the number
 *       of connections.
 * </ul>
 */
package aitta.server.frontend.connection;
