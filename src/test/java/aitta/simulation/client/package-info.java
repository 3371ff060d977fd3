/**
 * The workloads: clients that send the requests of a plan and verify the responses, and continuous
 * backups.
 */
package aitta.simulation.client;
