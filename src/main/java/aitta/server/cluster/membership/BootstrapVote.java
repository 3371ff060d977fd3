package aitta.server.cluster.membership;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.RingVote;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;

/**
 * Rules of the vote that makes a cluster's first ring. All its members must agree, and each is
 * bound to one proposer at a time, on disk. So two rings never share a founding member, whatever
 * crashes in between.
 */
public final class BootstrapVote {
  private BootstrapVote() {}

  /** Answer of a node to a proposal. */
  public enum Answer {
    GRANTED,
    /** The voter is bound to another proposer, which may still succeed. */
    BOUND,
    /** The voter has a ring already. */
    HAS_RING,
    /** The voter is not among the members proposed. */
    NOT_MEANT
  }

  /**
   * Answers for {@code self} to a ring that {@code proposer} proposes.
   *
   * <p>A vote binds until its proposer has given up, which is known in two cases: the same proposer
   * makes a new proposal, or it has itself agreed to the new one. A node that voted for itself
   * gives up by agreeing to a lower id.
   *
   * @param members of the ring proposed
   * @param granted nodes that have agreed to this proposal so far
   */
  public static Answer judge(
      NodeId self,
      boolean hasRing,
      Optional<RingVote> vote,
      NodeId proposer,
      Set<NodeId> members,
      Set<NodeId> granted) {
    if (hasRing) {
      return Answer.HAS_RING;
    }
    if (!members.contains(self)) {
      return Answer.NOT_MEANT;
    }
    if (vote.isEmpty() || vote.get().proposer().equals(proposer)) {
      return Answer.GRANTED;
    }
    NodeId bound = vote.get().proposer();
    boolean released = bound.equals(self) ? proposer.compareTo(self) < 0 : granted.contains(bound);
    return released ? Answer.GRANTED : Answer.BOUND;
  }

  /**
   * Whether {@code self} is to propose a ring: enough nodes are present, none has a ring, and
   * {@code self} has the lowest id.
   *
   * @param present ids of all reachable members that are up, {@code self} included
   * @param anyHasRing whether one of them is known to have a ring
   */
  public static boolean shouldPropose(
      NodeId self, SortedSet<NodeId> present, boolean anyHasRing, int initialNodes) {
    return !anyHasRing && present.size() >= initialNodes && present.first().equals(self);
  }

  /** Whether the ring is decided: all its members have agreed. */
  public static boolean isDecided(Collection<NodeId> members, Set<NodeId> granted) {
    return granted.containsAll(members);
  }
}
