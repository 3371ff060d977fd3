package aitta.core.quorum;

import aitta.core.model.NodeId;
import aitta.core.version.ClientContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reads the causal context of a key from a quorum of owners, so that an overwrite can supersede all
 * existing versions. An overwrite is a write for which the client sent no context. Not thread-safe.
 *
 * <p>Unreachable owners are skipped. A replica that is still catching up on missed writes
 * contributes its context but does not count towards the quorum. This also applies to the
 * coordinator's own replica. Such a replica may be asked again, because it may have caught up by
 * then.
 */
public final class ContextRound {
  private final int quorum; // other owners that have not been asked yet
  private final Deque<NodeId> candidates;
  private final Set<NodeId> waiting = new HashSet<>();
  private final Set<NodeId> catchingUp = new HashSet<>();
  private boolean ownCaughtUp;
  private ClientContext context = ClientContext.NOTHING;
  private int counted;

  /**
   * Creates a round that has not sent any request yet.
   *
   * @param quorum the number of owners other than the coordinator that must respond. If the
   *     coordinator is an owner, it reads its own replica later, when it assigns the version
   * @param ownCaughtUp whether the coordinator's replica has caught up; if not, one more owner must
   *     respond
   * @param others the other reachable owners, in the order in which to ask them
   */
  public ContextRound(int quorum, boolean ownCaughtUp, Collection<NodeId> others) {
    this.quorum = quorum;
    this.ownCaughtUp = ownCaughtUp;
    this.candidates = new ArrayDeque<>(others);
  }

  /** Updates whether the coordinator's own replica has caught up. */
  public void setOwnCaughtUp(boolean caughtUp) {
    ownCaughtUp = caughtUp;
  }

  private int wanted() {
    return quorum + (ownCaughtUp ? 0 : 1);
  }

  /** Returns the owners to send a request to now: as many as the quorum still needs. */
  public List<NodeId> nextTargets() {
    List<NodeId> targets = new ArrayList<>();
    while (counted + waiting.size() < wanted() && !candidates.isEmpty()) {
      NodeId next = candidates.poll();
      waiting.add(next);
      targets.add(next);
    }
    return targets;
  }

  /**
   * Merges an owner's context into the result.
   *
   * @param caughtUp whether the owner has caught up, and so counts towards the quorum
   */
  public void replied(NodeId from, ClientContext seen, boolean caughtUp) {
    if (waiting.remove(from) || catchingUp.remove(from)) {
      context = context.join(seen);
      if (caughtUp) {
        counted++;
      } else {
        catchingUp.add(from);
      }
    }
  }

  public void failed(NodeId from) {
    waiting.remove(from);
  }

  /**
   * Records that responses are overdue, and returns the remaining owners that {@code which}
   * selects, so that the coordinator can ask them too.
   */
  public List<NodeId> slow(Predicate<NodeId> which) {
    List<NodeId> targets = candidates.stream().filter(which).toList();
    waiting.addAll(targets);
    candidates.removeAll(targets);
    return targets;
  }

  /**
   * Returns the owners that responded while they were still catching up. They may be asked again.
   */
  public Set<NodeId> catchingUp() {
    return Set.copyOf(catchingUp);
  }

  /** Returns whether a quorum has responded, or no owner is left to ask or wait for. */
  public boolean isDone() {
    return isComplete() || waiting.isEmpty() && candidates.isEmpty();
  }

  /**
   * Returns whether the quorum is incomplete and at least one replica, possibly the coordinator's
   * own, did not count because it is catching up.
   */
  public boolean lacksCaughtUp() {
    return !isComplete() && (!ownCaughtUp || !catchingUp.isEmpty());
  }

  /**
   * Returns whether a quorum of caught-up replicas has responded, so that the context covers every
   * write that a quorum acknowledged earlier.
   */
  public boolean isComplete() {
    return counted >= wanted();
  }

  /**
   * Returns whether a quorum has responded, counting the coordinator and replicas that are still
   * catching up.
   */
  public boolean hasQuorum() {
    return responseCount() >= quorum;
  }

  /** Returns the number of other owners that responded, whether or not they have caught up. */
  public int responseCount() {
    return counted + catchingUp.size();
  }

  public ClientContext context() {
    return context;
  }
}
