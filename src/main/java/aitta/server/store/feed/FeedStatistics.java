package aitta.server.store.feed;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Counts the feeds of a node. Safe for use by many threads. */
public final class FeedStatistics {
  private final AtomicInteger open = new AtomicInteger();
  private final LongAdder told = new LongAdder();
  private final LongAdder cut = new LongAdder();

  void opened(int now) {
    open.set(now);
  }

  void told(long changes) {
    told.add(changes);
  }

  void cut() {
    cut.increment();
  }

  /** Feeds that are open now. */
  public int openCount() {
    return open.get();
  }

  /** Changes told to clients since the start. */
  public long toldCount() {
    return told.sum();
  }

  /** Feeds that had to end because no owner of a range could go on with them. */
  public long cutCount() {
    return cut.sum();
  }
}
