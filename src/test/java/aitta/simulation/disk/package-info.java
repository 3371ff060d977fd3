/**
 * The simulated event journal and tables of a node. Only what has reached the {@link
 * aitta.simulation.disk.SimulatedDisk} survives a crash.
 */
package aitta.simulation.disk;
