package aitta.server.store.feed;

import aitta.core.model.NodeId;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Nodes that are asked to tell of changes in the buckets that are followed here. For one thread.
 */
final class WatchedNodes {
  private final Map<NodeId, WatchedNode> byId = new HashMap<>();
  private BitSet slots = new BitSet(); // of all buckets that are followed

  /** Sets the buckets that are followed. */
  void follow(Stream<String> buckets) {
    BitSet all = new BitSet(Watchers.SLOTS);
    buckets.forEach(bucket -> all.set(Watchers.slotOf(bucket)));
    slots = all;
  }

  /** Whether any bucket is followed. */
  boolean isWorthwhile() {
    return !slots.isEmpty();
  }

  /** Those of the nodes that are not asked, or not yet for all that is followed. */
  List<NodeId> toAsk(Collection<NodeId> nodes) {
    return slots.isEmpty()
        ? List.of()
        : nodes.stream()
            .filter(node -> !byId.containsKey(node) || !byId.get(node).knows(slots))
            .toList();
  }

  /** Begins a question, which takes the place of the one before. */
  WatchedNode ask(NodeId node) {
    WatchedNode asked = byId.computeIfAbsent(node, any -> new WatchedNode());
    asked.ask(slots);
    return asked;
  }

  /** Node whose open question has this number; null if it has none. */
  WatchedNode of(NodeId node, long question) {
    WatchedNode asked = byId.get(node);
    return asked != null && asked.question() == question ? asked : null;
  }

  void forget(NodeId node) {
    byId.remove(node);
  }
}
