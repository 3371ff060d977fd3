/**
 * Finds the Raft leader of a key's range and sends it the request. Ongaro, 2014, chapter 6.
 *
 * <p>{@code LeaderRouter} is the actor, and {@code LeaderCoordinator} the state machine of one
 * request. {@code WaitingClients} holds the clients of blocking Redis commands.
 *
 * <p>Invariants: a request is sent to a second leader only if it cannot be executed twice; a
 * failure says "nothing was done" only if that is certain.
 */
package aitta.server.strong.routing;
