package aitta.server.replica;

import aitta.core.model.Key;
import aitta.core.version.Additions;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Running totals of fields that a replica has replaced last; in memory only. A delete of an object
 * names dots, not sums, and may come late: B deletes a1, whose total is 5, while A goes on to a2
 * with 7. When the delete arrives, only this says that 2 are left. Used by one thread.
 */
final class RecentTotals {
  /** Of a node: about 16 MiB. */
  private static final int MAX_OF_NODE = 65_536;

  /** Of a replica, where each change of a number looks at all. */
  private static final int MAX_OF_REPLICA = 512;

  private record Replaced(Key field, Version total) {}

  private final Deque<Replaced> replaced = new ArrayDeque<>(0);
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
        if (replaced.size() == max) {
          replaced.removeFirst();
        }
        replaced.addLast(new Replaced(field, version));
      }
    }
  }

  /** Returns what is kept of a field, oldest first. */
  List<Version> of(Key field) {
    List<Version> totals = new ArrayList<>();
    for (Replaced one : replaced) {
      if (one.field().equals(field)) {
        totals.add(one.total());
      }
    }
    return totals;
  }
}
