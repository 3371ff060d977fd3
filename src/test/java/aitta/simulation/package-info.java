/**
 * Deterministic simulation of whole clusters in one thread, in the manner of FoundationDB and
 * TigerBeetle. It runs the production actors over a simulated network, clock and disk.
 *
 * <p>The {@link aitta.simulation.runtime.Timeline} replaces the dispatchers, timers and journals of
 * the actor systems. A timer of ten minutes therefore costs nothing, and a node can be suspended,
 * killed between any two messages, and restarted from its disk.
 *
 * <p>A run is named by a {@link aitta.simulation.scenario.Schedule}: a {@link
 * aitta.simulation.scenario.Scenario} and a seed, which together determine a {@link
 * aitta.simulation.scenario.Plan} of requests and faults. After the plan, all faults heal and the
 * cluster must converge and become idle; it is then "at rest". A failed check is called a finding.
 * Four enums define what the simulation covers:
 *
 * <ul>
 *   <li>{@link aitta.simulation.scenario.Scenario}: the kinds of runs.
 *   <li>{@link aitta.simulation.check.Check}: what is verified, and for which {@link
 *       aitta.simulation.check.Guarantee}.
 *   <li>{@link aitta.simulation.check.Exemption}: when a failed check is not a finding.
 *   <li>{@link aitta.simulation.bug.PlantedBug}: bugs that a named check must catch.
 * </ul>
 *
 * <p>Most runs start with a ring, and their plan controls which nodes are believed to be reachable.
 * In a {@link aitta.simulation.WholeNodeRun}, the nodes start from empty directories and run the
 * production membership instead.
 *
 * <p>The faults stay within the limits of the guarantees. A run that starts with a ring loses at
 * most one disk, and a rollback goes unnoticed by its node only if the peers can detect it ({@link
 * aitta.simulation.fault.DiskRollback}).
 *
 * <p>{@link aitta.simulation.LongRun} searches new seeds, and replays or shrinks a run.
 *
 * <p>This package holds the tests and the code that drives a run. The subpackages are roles, not
 * layers: {@code scenario} plans a run, {@code client} and {@code fault} act on the {@code
 * cluster}, {@code disk} and {@code runtime} replace its hardware, {@code check} verifies it, and
 * {@code bug} tests the checks.
 */
package aitta.simulation;
