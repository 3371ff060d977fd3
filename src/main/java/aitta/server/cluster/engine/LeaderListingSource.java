package aitta.server.cluster.engine;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The source of key listings for a storage engine whose ranges have Raft leaders. Only the leader
 * can list a range linearizably. Implementations are thread-safe.
 */
public interface LeaderListingSource {
  /**
   * Returns whether this node owns the range and knows that it has never acknowledged a write to
   * that range.
   */
  boolean isUnused(int range);

  /**
   * Determines for which of the ranges this node is the Raft leader and has applied all
   * acknowledged writes.
   *
   * @return for each such range, the current time of its Raft log's clock, in milliseconds since
   *     1970; the stage may never complete if the deadline passes first
   */
  CompletionStage<Map<Integer, Long>> confirmLeadership(List<Integer> ranges, long deadlineNanos);

  /**
   * Returns a source of rows that checks keys for expiry against the given Raft log clocks.
   *
   * @param logMillis the result of {@link #confirmLeadership}; a range that is not in this map uses
   *     the timestamp of its last log entry
   */
  ListingSource rowsAt(Map<Integer, Long> logMillis);
}
