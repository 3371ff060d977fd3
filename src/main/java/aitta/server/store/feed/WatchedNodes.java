package aitta.server.store.feed;

import aitta.core.model.NodeId;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the nodes that this node long-polls for changes in the buckets that its clients follow.
 * Not thread-safe.
 */
final class WatchedNodes {
  private final Map<NodeId, WatchedNode> byId = new HashMap<>();
  private BitSet slots = new BitSet(); // the slots of all followed buckets

  /** Replaces the set of followed buckets. */
  void follow(Stream<String> buckets) {
    BitSet all = new BitSet(Watchers.SLOTS);
    buckets.forEach(bucket -> all.set(Watchers.slotOf(bucket)));
    slots = all;
  }

  /** Returns whether any bucket is followed. */
  boolean isFollowingAnyBucket() {
    return !slots.isEmpty();
  }

  /**
   * Returns the nodes that are not being polled, or whose poll does not cover all followed buckets.
   */
  List<NodeId> toPoll(Collection<NodeId> nodes) {
    return slots.isEmpty()
        ? List.of()
        : nodes.stream()
            .filter(node -> !byId.containsKey(node) || !byId.get(node).covers(slots))
            .toList();
  }

  /** Starts a poll of a node, superseding its previous poll. */
  WatchedNode startPoll(NodeId node) {
    WatchedNode asked = byId.computeIfAbsent(node, any -> new WatchedNode());
    asked.startPoll(slots);
    return asked;
  }

  /**
   * Returns the state of a node's poll, or null if the poll with this number is no longer the
   * current one.
   */
  @Nullable WatchedNode of(NodeId node, long pollNumber) {
    WatchedNode asked = byId.get(node);
    return asked != null && asked.pollNumber() == pollNumber ? asked : null;
  }

  void forget(NodeId node) {
    byId.remove(node);
  }
}
