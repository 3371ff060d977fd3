package aitta.core.raft;

import aitta.core.model.NodeId;
import aitta.core.raft.Message.RequestVote;
import aitta.core.raft.Message.Signal;
import aitta.core.raft.Message.Vote;
import java.util.HashSet;
import java.util.Set;

/**
 * Leader election: the logic of candidates and voters, including pre-votes. Ongaro, sections 3.4,
 * 3.6 and 9.6.
 */
final class Election {
  private static final int STAGGER_MILLIS = 100;

  /**
   * Maximum number of times that the delay between pre-vote rounds doubles. Without this backoff,
   * the pre-votes of hundreds of ranges would keep busy nodes from responding to any of them.
   */
  private static final int MAX_BACKOFF_DOUBLINGS = 3;

  private Election() {}

  /** Becomes a follower without a leader and starts the election timer. */
  static void begin(RaftProtocol raft) {
    raft.become(Follower.OF_NOBODY);
    await(raft);
  }

  /**
   * Starts the election timer. Timeouts are staggered in the order of the owners, so the first
   * reachable owner campaigns first.
   *
   * <p>In term 0 there cannot be a leader yet and requests are already waiting, so the first owner
   * campaigns immediately. The other owners then wait longer than usual, because all Raft groups of
   * a cluster may be starting at once on slow nodes.
   */
  static void await(RaftProtocol raft) {
    long before =
        raft.members.all().stream()
            .takeWhile(owner -> !owner.equals(raft.self))
            .filter(owner -> !raft.isGone(owner))
            .count();
    before += raft.isReluctant() ? raft.members.owners().size() : 0;
    if (raft.state.term() == 0) {
      raft.wakeIn(before * RaftProtocol.ANSWER_MILLIS / 2);
    } else {
      raft.wakeIn(
          (before * STAGGER_MILLIS + raft.random.nextInt(STAGGER_MILLIS / 2)) << raft.trials);
    }
  }

  /** Sets a randomized election timeout, so that the replicas do not all campaign at once. */
  private static void setRandomTimeout(RaftProtocol raft) {
    raft.wakeIn(RaftProtocol.ANSWER_MILLIS + raft.random.nextInt(RaftProtocol.ANSWER_MILLIS));
  }

  /**
   * Starts a pre-vote or an election if this replica is a voter and can reach a majority. A replica
   * with incomplete data cannot lead, so it only searches for a leader.
   */
  static void stand(RaftProtocol raft, boolean isTrial) {
    Set<NodeId> reachable = reachable(raft);
    if (!reachable.contains(raft.self) || !canWin(raft, reachable)) {
      raft.become(Follower.OF_NOBODY);
      raft.wakeAt = RaftProtocol.NEVER;
      return;
    }
    setRandomTimeout(raft);
    if (!raft.canLead()) {
      raft.become(Follower.OF_NOBODY);
      raft.others().forEach(peer -> raft.send(peer, Signal.FIND_LEADER));
      return;
    }
    // Retry the pre-vote soon: the peers may be about to start, or to notice that their leader is
    // gone.
    if (isTrial) {
      raft.wakeIn((STAGGER_MILLIS / 2 + raft.random.nextInt(STAGGER_MILLIS / 2)) << raft.trials);
      raft.trials = Math.min(MAX_BACKOFF_DOUBLINGS, raft.trials + 1);
    } else {
      raft.state = raft.state.vote(raft.state.term() + 1, raft.self);
    }
    raft.become(new Candidate(isTrial, Set.of(raft.self)));
    raft.others().forEach(peer -> raft.reply(peer, new RequestVote(raft.entries.last(), isTrial)));
  }

  private static Set<NodeId> reachable(RaftProtocol raft) {
    Set<NodeId> reachable = raft.members.all();
    reachable.removeIf(raft::isGone);
    return reachable;
  }

  /**
   * Returns whether the votes of {@code voters} are enough to elect this replica. Once an operator
   * has accepted data loss, former owners that have left the cluster no longer block the election.
   */
  static boolean canWin(RaftProtocol raft, Set<NodeId> voters) {
    Members members = raft.members;
    Set<NodeId> heard = voters;
    if (raft.lossAcceptedIn == members.epoch()) {
      heard = new HashSet<>(voters);
      heard.addAll(members.departed());
    }
    return members.hasMajority(voters) && members.isInAllMajorities(heard, raft.hasBegun());
  }

  static void vote(RaftProtocol raft, NodeId from, RequestVote request) {
    if (request.isTrial() && !mayGrantPreVote(raft, from)) {
      return;
    }
    NodeId vote = raft.state.vote();
    boolean isFree = request.isTrial() || vote == null || vote.equals(from);
    if (!isFree && isSplitBy(raft, from)) {
      await(raft);
    }
    if (!isFree || request.last().compareTo(raft.newest()) < 0) {
      return;
    }
    if (!request.isTrial() && vote == null) {
      raft.state = raft.state.vote(raft.state.term(), from);
      raft.become(Follower.OF_NOBODY);
      setRandomTimeout(raft);
    }
    raft.reply(from, new Vote(request.isTrial()));
  }

  /**
   * Returns whether the vote is split: this replica is a candidate and cannot win without the vote
   * of {@code rival}, another candidate. For example, A is down, and B and C have each voted for
   * themselves. Both can then retry without waiting for the full timeout.
   */
  private static boolean isSplitBy(RaftProtocol raft, NodeId rival) {
    Set<NodeId> left = reachable(raft);
    left.remove(rival);
    return raft.phase instanceof Candidate own && !own.isTrial() && !canWin(raft, left);
  }

  /**
   * Returns whether this replica knows of no leader, and so may grant a pre-vote. If it knows a
   * leader, it pings that leader; if the leader does not respond, the next pre-vote is granted.
   */
  private static boolean mayGrantPreVote(RaftProtocol raft, NodeId candidate) {
    if (raft.phase instanceof Leader leader) {
      leader.probe(raft, candidate);
      return false;
    }
    raft.leader().ifPresent(leader -> doubt(raft, leader));
    return raft.leader().isEmpty();
  }

  /** Pings the leader. If the leader does not respond in time, this replica starts an election. */
  static void doubt(RaftProtocol raft, NodeId leader) {
    raft.send(leader, Signal.FIND_LEADER);
    if (raft.wakeAt == RaftProtocol.NEVER) {
      raft.wakeIn(RaftProtocol.ANSWER_MILLIS);
    }
  }

  /**
   * The candidate role.
   *
   * @param isTrial whether the replica is collecting pre-votes and has not incremented its term yet
   * @param votes the replicas that have granted their vote or pre-vote, including this one
   */
  record Candidate(boolean isTrial, Set<NodeId> votes) implements Phase {
    Candidate {
      votes = Set.copyOf(votes);
    }

    @Override
    public void received(RaftProtocol raft, NodeId from, Message.Body body) {
      if (body instanceof Vote vote) {
        if (!vote.isTrial()) {
          Promise.note(raft, from, promise -> promise.vote(raft.state.term()));
        }
        if (vote.isTrial() == isTrial) {
          Set<NodeId> more = new HashSet<>(votes);
          more.add(from);
          raft.become(new Candidate(isTrial, more));
        }
      } else if (body.isOfLeader()) {
        raft.follow(from);
        raft.phase.received(raft, from, body);
      }
    }

    /**
     * With a majority of pre-votes, starts the real election; with a majority of votes, becomes the
     * leader. The candidate's own vote counts only once it is on disk.
     */
    @Override
    public void settle(RaftProtocol raft) {
      if (!canWin(raft, votes)) {
        return;
      }
      if (isTrial) {
        Election.stand(raft, false);
      } else if (raft.isAllOnDisk()) {
        raft.become(Leader.begin(raft));
        raft.phase.settle(raft);
      }
    }

    @Override
    public void wake(RaftProtocol raft) {
      Election.stand(raft, true);
    }
  }
}
