package aitta.server.cluster.request;

import java.util.concurrent.atomic.LongAdder;

/**
 * The counters of all request coordinators on a node. This record is thread-safe.
 *
 * @param hedges reads that contacted additional nodes because owners were slow
 * @param fallbacks requests sent to fallback nodes
 * @param readRepairs stale replicas that read repair has updated
 * @param forwards writes forwarded to an owner
 */
public record CoordinatorStatistics(
    LongAdder hedges, LongAdder fallbacks, LongAdder readRepairs, LongAdder forwards) {
  public CoordinatorStatistics() {
    this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
  }
}
