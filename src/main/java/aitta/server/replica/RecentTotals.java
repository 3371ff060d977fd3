package aitta.server.replica;

import aitta.core.model.Key;
import aitta.core.version.Additions;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Running totals of fields that a replica has replaced last; in memory only. A delete of an object
 * names dots, not sums, and may come late: B deletes a1, whose total is 5, while A goes on to a2
 * with 7. When the delete arrives, only this says that 2 are left. Used by one thread.
 */
final class RecentTotals {
  /** Of a node: some 20 MiB. */
  private static final int MAX_OF_NODE = 65_536;

  /** Of a replica, as each change of a number looks at all of its own. */
  private static final int MAX_OF_REPLICA = 512;

  private final Deque<Key> order = new ArrayDeque<>(0); // the field of each total, oldest first
  private final Map<Key, Deque<Version>> totals = new HashMap<>();
  private final int max;

  /**
   * @param ranges Q
   */
  RecentTotals(int ranges) {
    max = Math.min(MAX_OF_REPLICA, MAX_OF_NODE / ranges);
  }

  /** Keeps the totals that a change of a field has replaced, in place of the oldest ones. */
  void changed(Key field, Siblings before, Siblings after) {
    for (Version version : before.versions()) {
      if (version.additions() instanceof Additions.Total && !after.has(version.dot())) {
        if (order.size() == max) {
          forgetOldest();
        }
        order.addLast(field);
        totals.computeIfAbsent(field, key -> new ArrayDeque<>(1)).addLast(version);
      }
    }
  }

  private void forgetOldest() {
    Key field = order.removeFirst();
    Deque<Version> kept = totals.get(field);
    kept.removeFirst();
    if (kept.isEmpty()) {
      totals.remove(field);
    }
  }

  /** Returns what is kept of a field, oldest first. */
  List<Version> of(Key field) {
    Deque<Version> kept = totals.get(field);
    return kept == null ? List.of() : List.copyOf(kept);
  }
}
