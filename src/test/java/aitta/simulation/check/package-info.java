/**
 * What a run verifies. These classes observe the cluster, and report each failed {@link
 * aitta.simulation.check.Check} to the {@link aitta.simulation.check.Audit}.
 */
package aitta.simulation.check;
