package aitta.server.cluster.membership;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.RingVote;
import aitta.server.cluster.membership.view.Founders;
import aitta.server.cluster.membership.view.ObservedMember;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/**
 * The rules of the vote that creates a cluster's first ring. All members of the proposed ring must
 * agree, and each node durably commits its vote to one proposer at a time. Two rings therefore
 * never share a founding member, even if nodes crash during the vote.
 */
public final class BootstrapVote {
  private BootstrapVote() {}

  /** A node's vote on a proposed ring. */
  public enum VoteResult {
    GRANTED,
    /** The voter has already voted for another proposer, whose proposal may still succeed. */
    BOUND,
    /** The voter has a ring already. */
    HAS_RING,
    /** The voter is not a member of the proposed ring. */
    NOT_MEANT
  }

  /**
   * Decides how {@code self} votes on a ring that {@code proposer} proposes.
   *
   * <p>A node that has already voted may vote again only if the earlier proposal was abandoned.
   * That is the case if the earlier proposer has made a new proposal, or has voted for this
   * proposal. A node that voted for its own proposal abandons it in favor of a proposer with a
   * lower id.
   *
   * @param members the members of the proposed ring
   * @param granted the nodes that have voted for this proposal so far
   */
  public static VoteResult decideVote(
      NodeId self,
      boolean hasRing,
      Optional<RingVote> vote,
      NodeId proposer,
      Set<NodeId> members,
      Set<NodeId> granted) {
    if (hasRing) {
      return VoteResult.HAS_RING;
    }
    if (!members.contains(self)) {
      return VoteResult.NOT_MEANT;
    }
    if (vote.isEmpty() || vote.get().proposer().equals(proposer)) {
      return VoteResult.GRANTED;
    }
    NodeId bound = vote.get().proposer();
    boolean released = bound.equals(self) ? proposer.compareTo(self) < 0 : granted.contains(bound);
    return released ? VoteResult.GRANTED : VoteResult.BOUND;
  }

  /**
   * Returns whether these members may create a ring: they include all founders, and no ring is
   * known to exist. The proposer and each voter check this against their own settings.
   *
   * @param present the members of the proposed ring, which are reachable and up
   * @param ringExists whether any peer has reported a ring to this node
   */
  public static boolean mayCreateRing(
      Founders founders, Collection<ObservedMember> present, boolean ringExists) {
    return !ringExists
        && present.stream().allMatch(member -> member.roles().ring().isEmpty())
        && founders.obstacle(present).isEmpty();
  }

  /** Returns whether all members have voted for the ring, which makes the decision final. */
  public static boolean isDecided(Collection<NodeId> members, Set<NodeId> granted) {
    return granted.containsAll(members);
  }
}
