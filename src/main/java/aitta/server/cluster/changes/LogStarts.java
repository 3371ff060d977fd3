package aitta.server.cluster.changes;

import aitta.core.feed.FeedPosition;
import aitta.core.model.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Assigns an id to each start of a replica or Raft log, for use in change feed cursors. A cursor
 * holds one position per range. To keep cursors short, ranges that have been started equally often
 * in this process get the same id. This class is thread-safe.
 */
public final class LogStarts {
  private final long first;
  private final long firstWriter; // unlike a start id, this keeps all random bits
  // The last start id of each range.
  private final Map<Integer, Long> last = new ConcurrentHashMap<>();
  private final AtomicLong writers = new AtomicLong();

  /**
   * Creates the id generator for this process.
   *
   * @param random a random writer id, chosen once per process
   */
  public LogStarts(NodeId self, long random) {
    this.first = FeedPosition.startOf(self, random);
    this.firstWriter = random;
  }

  /** Returns a start id that no earlier start of the range has had on any node. */
  public long next(int range) {
    return last.merge(range, first, (before, any) -> before + 1);
  }

  /**
   * Returns a writer id for a Raft leader's term. The id is unique across all terms, ranges and
   * nodes.
   */
  public long nextWriter() {
    return firstWriter + (writers.incrementAndGet() << Integer.SIZE);
  }
}
