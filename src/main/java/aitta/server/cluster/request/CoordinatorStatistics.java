package aitta.server.cluster.request;

import java.util.concurrent.atomic.LongAdder;

/** Collects the metrics of all request coordinators on a node. This class is thread-safe. */
public final class CoordinatorStatistics {
  private final LongAdder hedges = new LongAdder();
  private final LongAdder fallbacks = new LongAdder();
  private final LongAdder readRepairs = new LongAdder();
  private final LongAdder forwards = new LongAdder();

  public void hedged() {
    hedges.increment();
  }

  public void fallbackAsked() {
    fallbacks.increment();
  }

  public void repaired() {
    readRepairs.increment();
  }

  public void forwarded() {
    forwards.increment();
  }

  /** Returns the number of reads that contacted additional nodes because owners were slow. */
  public long hedges() {
    return hedges.sum();
  }

  /** Returns the number of requests sent to fallback nodes. */
  public long fallbacks() {
    return fallbacks.sum();
  }

  /** Returns the number of stale replicas that read repair has updated. */
  public long readRepairs() {
    return readRepairs.sum();
  }

  /** Returns the number of writes forwarded to an owner. */
  public long forwards() {
    return forwards.sum();
  }
}
