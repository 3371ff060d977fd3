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

/**
 * Reads the causal context that a plain overwrite supersedes: the versions known to a quorum of
 * owners. Skips owners that cannot be reached. An owner that is catching up contributes what it
 * knows but does not count, the coordinator included; it may be asked again, since it may have
 * caught up by then. For one thread.
 */
public final class ContextRound {
  private final int quorum; // of the other owners
  private final Deque<NodeId> candidates;
  private final Set<NodeId> waiting = new HashSet<>();
  private final Set<NodeId> catchingUp = new HashSet<>();
  private boolean ownCaughtUp;
  private ClientContext context = ClientContext.NOTHING;
  private int counted;

  /**
   * @param quorum number of other owners that make a quorum: with the coordinator, which reads its
   *     own replica when it assigns the version, or without it where it is a fallback node
   * @param ownCaughtUp whether that replica has caught up; else one more of the others must answer
   * @param others the other owners that can be reached, in the order in which to ask them
   */
  public ContextRound(int quorum, boolean ownCaughtUp, Collection<NodeId> others) {
    this.quorum = quorum;
    this.ownCaughtUp = ownCaughtUp;
    this.candidates = new ArrayDeque<>(others);
  }

  /** Updates whether the coordinator's own replica has caught up. */
  public void ownIs(boolean caughtUp) {
    ownCaughtUp = caughtUp;
  }

  private int wanted() {
    return quorum + (ownCaughtUp ? 0 : 1);
  }

  /** Owners to ask now: as many as a quorum still needs. */
  public List<NodeId> asks() {
    List<NodeId> asks = new ArrayList<>();
    while (counted + waiting.size() < wanted() && !candidates.isEmpty()) {
      NodeId next = candidates.poll();
      waiting.add(next);
      asks.add(next);
    }
    return asks;
  }

  /**
   * @param caughtUp whether the owner has caught up; its context is merged in any case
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
   * Asks all remaining owners, since answers are slow.
   *
   * @return these owners
   */
  public List<NodeId> slow() {
    List<NodeId> asks = new ArrayList<>(candidates);
    waiting.addAll(candidates);
    candidates.clear();
    return asks;
  }

  /** Owners that answered while catching up, and may be asked again. */
  public Set<NodeId> catchingUp() {
    return Set.copyOf(catchingUp);
  }

  /** Whether a quorum has answered, or nobody is left to ask. */
  public boolean isDone() {
    return isComplete() || waiting.isEmpty() && candidates.isEmpty();
  }

  /**
   * Whether the quorum is missing only for replicas that are catching up, the coordinator's own
   * included.
   */
  public boolean lacksCaughtUp() {
    return !isComplete() && (!ownCaughtUp || !catchingUp.isEmpty());
  }

  /** Whether the context has all that a quorum acknowledged before. */
  public boolean isComplete() {
    return counted >= wanted();
  }

  /** Whether a quorum has answered, the coordinator included, caught up or not. */
  public boolean hasQuorum() {
    return answers() >= quorum;
  }

  /** Number of other owners that answered, caught up or not. */
  public int answers() {
    return counted + catchingUp.size();
  }

  public ClientContext context() {
    return context;
  }
}
