/**
 * Counts the requests of both front ends, and serves all metrics of the process to Prometheus.
 *
 * <p>Invariants: counting a request never blocks; counters survive a restart of the actor system.
 */
package aitta.server.frontend.metrics;
