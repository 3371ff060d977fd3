package aitta.server.cluster.membership;

import static aitta.server.cluster.membership.MembershipSamples.addresses;
import static aitta.server.cluster.membership.MembershipSamples.id;
import static aitta.server.cluster.membership.MembershipSamples.ids;
import static aitta.server.cluster.membership.MembershipSamples.up;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.BootstrapVote.VoteResult;
import aitta.server.cluster.membership.directory.RingVote;
import aitta.server.cluster.membership.view.Founders;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class BootstrapVoteTest {
  private static VoteResult voteOf(int self, RingVote vote, int proposer, Set<NodeId> granted) {
    return BootstrapVote.decideVote(
        id(self), false, Optional.ofNullable(vote), id(proposer), ids(1, 2, 3), granted);
  }

  @Test
  void nodeVotesOnlyForARingThatIncludesIt() {
    assertThat(voteOf(3, null, 1, Set.of())).isEqualTo(VoteResult.GRANTED);
    assertThat(voteOf(4, null, 1, Set.of())).isEqualTo(VoteResult.NOT_MEANT);
  }

  @Test
  void nodeThatAlreadyHasARingRejectsBootstrapProposals() {
    assertThat(
            BootstrapVote.decideVote(id(3), true, Optional.empty(), id(1), ids(1, 2, 3), Set.of()))
        .isEqualTo(VoteResult.HAS_RING);
  }

  @Test
  void nodeThatHasVotedAcceptsProposalsOnlyFromTheSameProposer() {
    RingVote vote = new RingVote(id(2), "a");
    assertThat(voteOf(3, vote, 1, ids(1))).isEqualTo(VoteResult.BOUND);
    assertThat(voteOf(3, vote, 2, Set.of())).isEqualTo(VoteResult.GRANTED);
  }

  @Test
  void nodeMayChangeItsVoteAfterItsChosenProposerHasVotedForTheNewProposal() {
    assertThat(voteOf(3, new RingVote(id(2), "a"), 1, ids(1, 2))).isEqualTo(VoteResult.GRANTED);
  }

  @Test
  void proposerVotesForACompetingProposerOnlyIfThatNodeHasALowerId() {
    assertThat(voteOf(2, new RingVote(id(2), "a"), 1, Set.of())).isEqualTo(VoteResult.GRANTED);
    assertThat(voteOf(2, new RingVote(id(2), "a"), 3, Set.of())).isEqualTo(VoteResult.BOUND);
  }

  @Test
  void ringIsCreatedOnlyByEnoughNewNodesThatIncludeAllFounders() {
    Founders founders = new Founders(addresses(1, 2), 3);
    assertThat(BootstrapVote.mayCreateRing(founders, List.of(up(1), up(2), up(5)), false)).isTrue();
    assertThat(BootstrapVote.mayCreateRing(founders, List.of(up(1), up(2)), false)).isFalse();
    assertThat(BootstrapVote.mayCreateRing(founders, List.of(up(1), up(4), up(5)), false))
        .isFalse();
    assertThat(BootstrapVote.mayCreateRing(founders, List.of(up(1), up(2), up(5)), true)).isFalse();
  }

  @Test
  void nodeWithoutInitialNodesNeverCreatesARing() {
    assertThat(BootstrapVote.mayCreateRing(new Founders(List.of(), 0), List.of(up(1)), false))
        .isFalse();
  }

  /**
   * Simulates proposers that see different members, request votes in random order, and lose their
   * proposals in crashes.
   */
  @Test
  void competingProposersNeverBootstrapTwoRingsThatShareANode() {
    int bootstrapped = 0;
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      Map<NodeId, RingVote> votes = new HashMap<>();
      // For each node, the members of the ring that it has joined.
      Map<NodeId, Set<NodeId>> rings = new HashMap<>();
      Map<NodeId, Pending> pending = new HashMap<>();
      for (int step = 0; step < 400; step++) {
        NodeId proposer = id(1 + random.nextInt(5));
        if (rings.containsKey(proposer)) {
          continue;
        }
        if (random.nextInt(4) == 0 || !pending.containsKey(proposer)) {
          Set<NodeId> members = new TreeSet<>(Set.of(proposer));
          for (int i = 1; i <= 5; i++) {
            if (random.nextBoolean()) {
              members.add(id(i));
            }
          }
          pending.put(proposer, new Pending("r" + step, members, new TreeSet<>()));
        }
        Pending its = pending.get(proposer);
        NodeId voter = List.copyOf(its.members).get(random.nextInt(its.members.size()));
        VoteResult answer =
            BootstrapVote.decideVote(
                voter,
                rings.containsKey(voter),
                Optional.ofNullable(votes.get(voter)),
                proposer,
                its.members,
                its.granted);
        if (answer == VoteResult.GRANTED) {
          votes.put(voter, new RingVote(proposer, its.ring));
          if (!voter.equals(proposer)) {
            pending.remove(voter);
          }
          its.granted.add(voter);
        }
        if (BootstrapVote.isDecided(its.members, its.granted)) {
          for (NodeId member : its.members) {
            Set<NodeId> before = rings.put(member, its.members);
            assertThat(before).as("seed %d: ring of %s", seed, member).isNull();
          }
          pending.remove(proposer);
        }
      }
      bootstrapped += rings.isEmpty() ? 0 : 1;
    }
    // Competing proposers may deadlock. Most runs must still create a ring, or the test would check
    // nothing.
    assertThat(bootstrapped).isGreaterThan(270);
  }

  private record Pending(String ring, Set<NodeId> members, Set<NodeId> granted) {}
}
