package aitta.server.frontend.redis;

import aitta.core.model.NodeId;
import aitta.core.model.Spread;
import aitta.server.support.config.HostPort;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Nodes as clients of a Redis cluster see them. Any node answers for any key; the one that leads
 * the key's range does so without asking another one.
 *
 * @param all nodes, also those that cannot be reached
 * @param open those that such clients can reach, and where
 * @param leaders the likely leader of each range; none before there is a ring
 */
public record ClusterNodes(
    NodeId self, List<NodeId> all, Map<NodeId, HostPort> open, List<NodeId> leaders) {
  static final int SLOTS = Spread.SLOTS;

  /** Slots in a row that belong to a node. */
  record Slots(int first, int last, NodeId node) {}

  public ClusterNodes {
    all = all.stream().sorted().toList(); // so that all nodes say the same
    open = Collections.unmodifiableSortedMap(new TreeMap<>(open));
  }

  /**
   * Gives each slot to the leader of its range. The slots of one that cannot be reached are dealt
   * evenly. A node that leads nothing gets one slot: clients ask only those that they find here for
   * their {@link #ownRanges}.
   */
  List<Slots> slots() {
    if (leaders.isEmpty()) {
      return dealt();
    }
    List<Slots> led = new ArrayList<>();
    for (Slots some : dealt()) {
      for (int slot = some.first(); slot <= some.last(); slot++) {
        NodeId leader = leaders.get(rangeOf(slot));
        boolean isLed =
            open.containsKey(leader) && (slot > some.first() || leaders.contains(some.node()));
        add(new Slots(slot, slot, isLed ? leader : some.node()), led);
      }
    }
    return led;
  }

  private List<Slots> dealt() {
    List<Slots> dealt = new ArrayList<>();
    deal(0, SLOTS, all, dealt);
    return dealt;
  }

  private int rangeOf(int slot) {
    return (int) ((long) slot * leaders.size() / SLOTS);
  }

  /**
   * First slots of the ranges of which this node tells clients that ask all nodes. Who leads a
   * range may be known to some nodes alone, so it does not matter here.
   */
  List<Integer> ownRanges() {
    List<Integer> own = new ArrayList<>();
    int last = -1;
    for (Slots some : dealt()) {
      for (int slot = some.first(); slot <= some.last(); slot++) {
        if (rangeOf(slot) != last && some.node().equals(self)) {
          own.add(slot);
        }
        last = rangeOf(slot);
      }
    }
    return own;
  }

  private void deal(int from, int to, List<NodeId> among, List<Slots> dealt) {
    int count = among.size();
    for (int i = 0; i < count; i++) {
      int first = from + (to - from) * i / count;
      int end = from + (to - from) * (i + 1) / count;
      NodeId node = among.get((i + from) % count); // so that single slots go to different ones
      if (first == end) {
        continue;
      }
      if (open.containsKey(node)) {
        add(new Slots(first, end - 1, node), dealt);
      } else {
        deal(first, end, among.stream().filter(other -> !other.equals(node)).toList(), dealt);
      }
    }
  }

  private static void add(Slots next, List<Slots> dealt) {
    Slots last = dealt.isEmpty() ? null : dealt.get(dealt.size() - 1);
    if (last != null && last.node().equals(next.node())) {
      dealt.set(dealt.size() - 1, new Slots(last.first(), next.last(), next.node()));
    } else {
      dealt.add(next);
    }
  }
}
