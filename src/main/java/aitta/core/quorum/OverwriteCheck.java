package aitta.core.quorum;

import aitta.core.model.NodeId;
import aitta.core.ring.Route;
import java.util.HashSet;
import java.util.Set;

/**
 * Checks after the fact that a plain overwrite has replaced everything that a quorum of owners
 * knows, although its version was made from the coordinator's replica only.
 *
 * <p>An owner that stores the version reports whether it has other versions of the key. Nearly
 * always it has none, so an overwrite needs no read beforehand. If the check fails, the coordinator
 * reads the context from a quorum and writes another version.
 */
final class OverwriteCheck {
  private final boolean isNeeded;
  private final Set<NodeId> waiting; // owners that have not responded
  private int wanted; // owners that make a quorum together with the coordinator
  private int agreeing;

  private OverwriteCheck(int wanted, Set<NodeId> waiting, boolean isNeeded) {
    this.wanted = wanted;
    this.waiting = waiting;
    this.isNeeded = isNeeded;
  }

  /**
   * Creates the check of a version that is assigned without asking other owners. It has failed from
   * the start if the write does not wait for a quorum of owners, or if the coordinator's replica
   * has not caught up.
   */
  static OverwriteCheck of(NodeId self, Route route, int w, boolean isCaughtUp) {
    int n = route.owners().size();
    Set<NodeId> others = new HashSet<>(route.owners());
    boolean isPossible = others.remove(self) && w > n / 2 && isCaughtUp;
    others.retainAll(route.reachable());
    return new OverwriteCheck(isPossible ? n / 2 : n, others, true);
  }

  /**
   * Creates a check that waits for no owner, for a version whose context did not come from a
   * quorum. It passes unless an owner that stores the version reports another one.
   */
  static OverwriteCheck ofLatecomers() {
    return new OverwriteCheck(0, new HashSet<>(), true);
  }

  /** Creates the check of a version that is known to replace enough. */
  static OverwriteCheck passed() {
    return new OverwriteCheck(0, Set.of(), false);
  }

  /** Once this check has passed, returns that of a version which only has a later timestamp. */
  OverwriteCheck ofSameContext() {
    return isNeeded && wanted == 0 ? ofLatecomers() : passed();
  }

  void replied(WriteRound.Reply reply) {
    if (!isNeeded) {
      return;
    }
    if (!(reply instanceof WriteRound.Stored stored)) {
      waiting.remove(reply.from());
    } else if (wanted == 0 && stored.concurrent()) {
      wanted = 1; // no owner is awaited, so the check has failed
    } else if (waiting.remove(stored.from()) && stored.caughtUp() && !stored.concurrent()) {
      agreeing++;
    }
  }

  /** Whether a quorum has no version other than the new one. */
  boolean isPassed() {
    return agreeing >= wanted;
  }

  /** Whether the check can no longer pass. */
  boolean isFailed() {
    return agreeing + waiting.size() < wanted;
  }
}
