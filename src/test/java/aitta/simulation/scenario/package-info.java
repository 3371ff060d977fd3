/**
 * The plans of runs. A {@link aitta.simulation.scenario.Scenario} and a seed determine a {@link
 * aitta.simulation.scenario.Plan} of requests and faults.
 */
package aitta.simulation.scenario;
