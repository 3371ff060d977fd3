package aitta.server.cluster.engine;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The source of key listings for an engine whose ranges have leaders. Only the leader can list a
 * range linearizably. Implementations are thread-safe.
 */
public interface LeaderListingSource {
  /** Whether this node owns the range and knows that it has never acknowledged a write to it. */
  boolean isUnused(int range);

  /**
   * Confirms which of the ranges this node leads and has applied all acknowledged writes for.
   *
   * @return for each such range, the time of its Raft log in milliseconds since 1970; the stage may
   *     never complete if the deadline passes first
   */
  CompletionStage<Map<Integer, Long>> confirmLeadership(List<Integer> ranges, long deadlineNanos);

  /**
   * Returns a source of rows that evaluates expiry at the given Raft log times.
   *
   * @param logMillis the result of {@link #confirmLeadership}; other ranges use the time of their
   *     last log entry
   */
  ListingSource rowsAt(Map<Integer, Long> logMillis);
}
