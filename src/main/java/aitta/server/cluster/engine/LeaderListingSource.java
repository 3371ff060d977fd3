package aitta.server.cluster.engine;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The rows of an engine whose ranges have leaders. Only a leader can list them linearizably.
 * Thread-safe.
 */
public interface LeaderListingSource {
  /** Whether this node owns the range and knows that it has never acknowledged a write to it. */
  boolean isUnused(int range);

  /**
   * Confirms which of the ranges this node leads, with all acknowledged writes applied.
   *
   * @return the time of the Raft log, in ms since 1970, of each range that it leads; the stage may
   *     never complete if the deadline passes first
   */
  CompletionStage<Map<Integer, Long>> confirmLeadership(List<Integer> ranges, long deadlineNanos);

  /**
   * Returns the rows, with expiry evaluated at the given times.
   *
   * @param logMillis the result of {@link #confirmLeadership}; other ranges use the time of their
   *     last entry
   */
  ListingSource rowsAt(Map<Integer, Long> logMillis);
}
