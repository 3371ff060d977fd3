package aitta.server.cluster.changes;

import aitta.core.feed.Place;
import aitta.core.model.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Gives an id to each start of a replica or of a range's log, for cursors of the feed of changes.
 * Ids are the same for all ranges that were started equally often since the node's process began,
 * so that cursors are short: they have a place for each range. Safe for use by many threads.
 */
public final class LogStarts {
  private final long first;
  private final long firstWriter; // keeps all random bits, unlike a start id
  private final Map<Integer, Long> last = new ConcurrentHashMap<>(); // by range
  private final AtomicLong writers = new AtomicLong();

  /**
   * @param random a writer id that is drawn for each process
   */
  public LogStarts(NodeId self, long random) {
    this.first = Place.startOf(self, random);
    this.firstWriter = random;
  }

  /** Returns a name that no earlier start of the range has had, at any node. */
  public long next(int range) {
    return last.merge(range, first, (before, any) -> before + 1);
  }

  /** Returns a writer id for a leader's term, which no other term of any range or node has had. */
  public long nextWriter() {
    return firstWriter + (writers.incrementAndGet() << Integer.SIZE);
  }
}
