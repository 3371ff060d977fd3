/**
 * The clocks of a node. They are the source of all times that are passed to the pure logic in
 * {@code aitta.core}.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The hybrid logical clock ignores timestamps that are further ahead of the wall clock than
 *       the configured skew. It moves backwards only if the wall clock is set back so far that this
 *       skew is exceeded.
 *   <li>The wall-clock time is that of a majority, once the node is in contact with two others.
 *   <li>Deadlines are measured on the monotonic clock.
 * </ul>
 */
package aitta.server.support.clock;
