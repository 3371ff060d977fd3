/**
 * A node's Prometheus metrics, each of which is documented in {@code src/site/markdown/metrics.md}.
 *
 * <p>Requests update their meters directly ({@code RequestMeters}). All other values are maintained
 * by the node's components and read at each scrape ({@link
 * aitta.server.support.metrics.ScrapeBuilder}).
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Labels never contain buckets or keys, so the number of series is bounded by the size of the
 *       cluster.
 *   <li>The documentation lists exactly the metrics that exist, which a test verifies.
 * </ul>
 */
package aitta.server.support.metrics;
