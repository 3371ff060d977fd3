package aitta.server.store.feed;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Metrics about the change feeds of a node. This class is thread-safe. */
public final class FeedStatistics {
  private final AtomicInteger open = new AtomicInteger();
  private final LongAdder delivered = new LongAdder();
  private final LongAdder cut = new LongAdder();

  void opened(int now) {
    open.set(now);
  }

  void delivered(long changes) {
    delivered.add(changes);
  }

  void cut() {
    cut.increment();
  }

  /** Returns the number of feeds that are currently open. */
  public int openCount() {
    return open.get();
  }

  /** Returns the number of changes delivered to clients since the node started. */
  public long deliveredCount() {
    return delivered.sum();
  }

  /**
   * Returns the number of feeds that were aborted, for example because no owner of a range could
   * serve them.
   */
  public long cutCount() {
    return cut.sum();
  }
}
