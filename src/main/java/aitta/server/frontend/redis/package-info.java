/**
 * A second door to the same objects, for programs that speak to Redis: its protocol, connections,
 * and the commands that are about these, the server or the cluster. Database n is the strong bucket
 * {@code redis-n}, all in one range; clients of a Redis cluster share the bucket {@code
 * redis-cluster}, whose slots lie in many.
 *
 * <p>A command on data is checked here, and runs where its keys are led: see {@link
 * aitta.server.frontend.redis.command}. What its leader replies goes to the client as it is.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Commands of one connection take effect in the order in which they came. Consecutive ones
 *       for one range are committed together; see {@code Pipeline}. Only reads of the cluster port
 *       can overtake each other.
 *   <li>{@code TRYAGAIN}, {@code CLUSTERDOWN} and {@code LOADING} are said only where nothing was
 *       done that a repetition would do twice, as some clients repeat such commands by themselves.
 *   <li>What a connection keeps in memory is bounded, and so is what all of them keep together.
 * </ul>
 */
package aitta.server.frontend.redis;
