/**
 * Clocks of a node. All times that reach the pure decisions in {@code aitta.core} come from here.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The hybrid clock never goes back, and ignores timestamps further ahead of the wall clock
 *       than the configured skew.
 *   <li>Deadlines are measured on the monotonic clock.
 * </ul>
 */
package aitta.server.support.clock;
