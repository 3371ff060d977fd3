package aitta.server.strong.routing;

import aitta.core.model.NodeId;
import aitta.core.raft.Confirmation;
import aitta.core.request.Request.DedupId;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Caches the last known Raft leader of each range, and allocates the {@link DedupId} ids that
 * leaders use to deduplicate this node's retried requests. This class is thread-safe.
 */
public final class LeaderCache {
  private final AtomicReferenceArray<NodeId> leaders;
  private final IntFunction<@Nullable Confirmation> confirmations;
  private final long node;
  private final AtomicInteger slotCount = new AtomicInteger();
  private final ConcurrentLinkedDeque<DedupId> free =
      new ConcurrentLinkedDeque<>(); // most recently used first

  /**
   * Creates an empty cache.
   *
   * @param node a random number that distinguishes the ids of this process from all others
   * @param confirmations returns the confirmation that this node's replica of a range gives its
   *     leader now, or null
   */
  public LeaderCache(int ranges, long node, IntFunction<@Nullable Confirmation> confirmations) {
    this.leaders = new AtomicReferenceArray<>(ranges);
    this.node = node;
    this.confirmations = confirmations;
  }

  /**
   * Returns this node's current confirmation of a range's leader, or null. It must not be cached.
   */
  @Nullable Confirmation confirmation(int range) {
    return confirmations.apply(range);
  }

  public @Nullable NodeId of(int range) {
    return leaders.get(range);
  }

  /** Allocates a deduplication id for a write that may have to be retried at several leaders. */
  DedupId acquireDedupId() {
    DedupId last = free.poll();
    return last == null ? new DedupId(node, slotCount.getAndIncrement(), 1) : last.next();
  }

  /**
   * Releases a deduplication id for reuse. Each reuse has a higher sequence number, so leaders
   * still recognize late duplicates of the old request.
   */
  void releaseDedupId(DedupId used) {
    free.push(used);
  }

  /**
   * Updates the cached leader of a range.
   *
   * @param leader null to clear the cache entry
   */
  public void learn(int range, @Nullable NodeId leader) {
    leaders.set(range, leader);
  }
}
