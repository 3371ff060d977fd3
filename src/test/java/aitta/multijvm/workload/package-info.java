/**
 * Clients that keep a cluster busy during faults, and the ledgers that check the responses that
 * they received.
 */
package aitta.multijvm.workload;
