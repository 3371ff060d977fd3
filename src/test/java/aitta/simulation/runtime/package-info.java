/**
 * Runs actor systems deterministically in one thread. The {@link aitta.simulation.runtime.Timeline}
 * replaces their dispatchers and timers.
 */
package aitta.simulation.runtime;
