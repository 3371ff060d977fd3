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
 * The cluster topology as presented to Redis Cluster clients.
 *
 * <p>Any node serves any key. Sending a command to the Raft leader of the key's range only saves a
 * network hop.
 *
 * @param all all nodes, including unreachable ones
 * @param open the reachable nodes that have a port for Redis Cluster clients, with the address of
 *     that port
 * @param leaders the node that is believed to lead each key range; empty until the ring exists
 */
public record ClusterNodes(
    NodeId self, List<NodeId> all, Map<NodeId, HostPort> open, List<NodeId> leaders) {
  static final int SLOTS = Spread.SLOTS;

  /** The consecutive hash slots from {@code first} to {@code last}, inclusive, and their node. */
  record Slots(int first, int last, NodeId node) {}

  public ClusterNodes {
    all = all.stream().sorted().toList(); // Sorting makes all nodes report the same topology.
    open = Collections.unmodifiableSortedMap(new TreeMap<>(open));
  }

  /**
   * Assigns each hash slot to the Raft leader of the key range that contains the slot. The slots of
   * an unreachable leader are spread evenly over the reachable nodes.
   *
   * <p>A node that leads no range still gets one slot. Clients send commands such as {@code KEYS}
   * only to nodes that have slots, and would otherwise miss the keys in that node's {@link
   * #ownRanges}.
   */
  List<Slots> slots() {
    if (leaders.isEmpty()) {
      return evenSlots();
    }
    List<Slots> led = new ArrayList<>();
    for (Slots some : evenSlots()) {
      for (int slot = some.first(); slot <= some.last(); slot++) {
        NodeId leader = leaders.get(rangeOf(slot));
        boolean isLed =
            open.containsKey(leader) && (slot > some.first() || leaders.contains(some.node()));
        add(new Slots(slot, slot, isLed ? leader : some.node()), led);
      }
    }
    return led;
  }

  private List<Slots> evenSlots() {
    List<Slots> evenSlots = new ArrayList<>();
    distribute(0, SLOTS, all, evenSlots);
    return evenSlots;
  }

  private int rangeOf(int slot) {
    return (int) ((long) slot * leaders.size() / SLOTS);
  }

  /**
   * Returns the key ranges that this node searches for commands such as {@code KEYS}, which clients
   * send to every node. Each range is identified by its first hash slot. Ranges are assigned to
   * nodes regardless of leadership, because nodes may disagree about the current leader of a range.
   */
  List<Integer> ownRanges() {
    List<Integer> own = new ArrayList<>();
    int last = -1;
    for (Slots some : evenSlots()) {
      for (int slot = some.first(); slot <= some.last(); slot++) {
        if (rangeOf(slot) != last && some.node().equals(self)) {
          own.add(slot);
        }
        last = rangeOf(slot);
      }
    }
    return own;
  }

  private void distribute(int from, int to, List<NodeId> among, List<Slots> evenSlots) {
    int count = among.size();
    for (int i = 0; i < count; i++) {
      int first = from + (to - from) * i / count;
      int end = from + (to - from) * (i + 1) / count;
      // Rotate the nodes by the start slot, so that leftover slots do not always go to the same
      // node.
      NodeId node = among.get((i + from) % count);
      if (first == end) {
        continue;
      }
      if (open.containsKey(node)) {
        add(new Slots(first, end - 1, node), evenSlots);
      } else {
        distribute(
            first, end, among.stream().filter(other -> !other.equals(node)).toList(), evenSlots);
      }
    }
  }

  private static void add(Slots next, List<Slots> evenSlots) {
    Slots last = evenSlots.isEmpty() ? null : evenSlots.get(evenSlots.size() - 1);
    if (last != null && last.node().equals(next.node())) {
      evenSlots.set(evenSlots.size() - 1, new Slots(last.first(), next.last(), next.node()));
    } else {
      evenSlots.add(next);
    }
  }
}
