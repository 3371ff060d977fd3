/**
 * Injects the faults of a plan, and carries out the actions of its operator. The faults stay within
 * the limits of the guarantees.
 */
package aitta.simulation.fault;
