/**
 * Finds the Raft leader of a key's range and sends it the request. Ongaro, 2014, chapter 6.
 *
 * <p>{@code LeaderRouter} is the actor, and {@code LeaderCoordinator} is the state machine of one
 * request. {@code BlockingCommandTracker} tracks the clients of blocking Redis commands.
 *
 * <p>Invariants: a request is sent to a second leader only if it cannot be executed twice as a
 * result. An error says "nothing was done" only if the request certainly had no effect.
 *
 * <p>The coordinator suspects a leader that has not responded for half a second. While the leader
 * still responds to other requests, the coordinator waits longer: half of the request's timeout,
 * but at most two seconds.
 */
package aitta.server.strong.routing;
