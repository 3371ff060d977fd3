package aitta.server.cluster.request;

import aitta.core.model.Key;
import aitta.server.support.clock.NodeClock;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/** Statistics of the coordinators of a node. Safe for use by many threads. */
public final class CoordinatorStatistics {
  private final LongAdder hedges = new LongAdder();
  private final LongAdder fallbacks = new LongAdder();
  private final LongAdder readRepairs = new LongAdder();
  private final LongAdder forwards = new LongAdder();
  private final NodeClock clock;
  private final HotKeys hotKeys;

  public CoordinatorStatistics(NodeClock clock) {
    this.clock = clock;
    this.hotKeys = new HotKeys(clock.nanos());
  }

  public Optional<HotKeys.Hot> asked(Key key) {
    return hotKeys.asked(key, clock.nanos());
  }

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

  /** Reads that asked more nodes because owners were slow. */
  public long hedges() {
    return hedges.sum();
  }

  /** Requests to fallback nodes. */
  public long fallbacks() {
    return fallbacks.sum();
  }

  /** Stale replicas that reads have repaired. */
  public long readRepairs() {
    return readRepairs.sum();
  }

  /** Writes forwarded to an owner. */
  public long forwards() {
    return forwards.sum();
  }

  /**
   * Share of the hottest key in the node's requests of the last half minute, 0 to 1; 0 if none
   * stands out.
   */
  public double hottestKeyShare() {
    return hotKeys.share(clock.nanos());
  }
}
