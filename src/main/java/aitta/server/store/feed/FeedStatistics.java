package aitta.server.store.feed;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * Metrics about the change feeds of a node. This record is thread-safe.
 *
 * @param open feeds that are currently open
 * @param delivered changes delivered to clients since the node started
 * @param cut feeds that were aborted, for example because no owner of a range could serve them
 */
public record FeedStatistics(AtomicInteger open, LongAdder delivered, LongAdder cut) {
  public FeedStatistics() {
    this(new AtomicInteger(), new LongAdder(), new LongAdder());
  }
}
