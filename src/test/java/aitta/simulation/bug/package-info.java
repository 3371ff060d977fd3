/**
 * Deliberate bugs that prove that the checks work. Each {@link aitta.simulation.bug.PlantedBug}
 * changes the behaviour of nodes through {@link aitta.simulation.bug.BugHooks}.
 */
package aitta.simulation.bug;
