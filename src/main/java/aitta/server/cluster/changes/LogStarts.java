package aitta.server.cluster.changes;

import aitta.core.feed.FeedPosition;
import aitta.core.model.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates an id each time a replica or Raft replica of a range starts. Change feed cursors
 * contain these "start ids", to identify the run of the replica that numbered the changes.
 *
 * <p>A cursor holds an entry for every range. To keep cursors short, ranges whose replicas have
 * started equally often in this process get the same id. This class is thread-safe.
 */
public final class LogStarts {
  private final long first;
  // The random number from which nextWriter() derives the ids of Raft leaders.
  private final long firstWriter;
  // The id that was assigned to each range's replica when it last started.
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

  /**
   * Returns the id for a replica of the range that is starting now. No replica of this range has
   * used that id before, on any node.
   */
  public long next(int range) {
    return last.merge(range, first, (before, any) -> before + 1);
  }

  /**
   * Returns the id under which a Raft leader creates versions during its term. The id is unique
   * across all terms, ranges and nodes.
   */
  public long nextWriter() {
    return firstWriter + (writers.incrementAndGet() << Integer.SIZE);
  }
}
