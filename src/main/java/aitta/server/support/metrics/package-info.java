/**
 * Metrics of a node for Prometheus. {@code src/site/markdown/metrics.md} explains each one.
 *
 * <p>Requests update their meters directly ({@code RequestMeters}); all other values are counted by
 * the parts of the node and read at each scrape ({@link aitta.server.support.metrics.Readings}).
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Labels never contain buckets or keys, so the number of series is bounded by the cluster's
 *       size.
 *   <li>The documentation lists exactly the existing metrics; a test checks it.
 * </ul>
 */
package aitta.server.support.metrics;
