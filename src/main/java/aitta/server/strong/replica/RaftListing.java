package aitta.server.strong.replica;

import aitta.server.cluster.engine.LeaderListingSource;
import aitta.server.cluster.engine.ListingSource;
import aitta.server.strong.table.RaftTables;
import aitta.server.strong.table.StrongListing;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;

/**
 * Gives listings access to the ranges that this node leads.
 *
 * @param unused see {@link #isUnused}
 */
public record RaftListing(RaftRouter replicas, RaftTables tables, IntPredicate unused)
    implements LeaderListingSource {
  @Override
  public boolean isUnused(int range) {
    return unused.test(range);
  }

  @Override
  public CompletionStage<Map<Integer, Long>> confirmLeadership(
      List<Integer> ranges, long deadlineNanos) {
    return replicas.confirmLeadership(ranges, deadlineNanos);
  }

  @Override
  public ListingSource rowsAt(Map<Integer, Long> logMillis) {
    return new StrongListing(tables.at(logMillis));
  }
}
