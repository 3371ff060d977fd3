package aitta.core.raft;

import aitta.core.model.NodeId;
import aitta.core.raft.Message.RequestVote;
import aitta.core.raft.Message.Signal;
import aitta.core.raft.Message.Vote;
import java.util.HashSet;
import java.util.Set;

/** What owners do to get a leader: one stands, the others vote. Raft, sections 3.4, 3.6 and 9.6. */
final class Election {
  private static final int TURN_MILLIS = 100;

  /**
   * How often the pause between two trials doubles. Else the trials of hundreds of ranges keep busy
   * nodes from answering any.
   */
  private static final int DOUBLINGS = 3;

  private Election() {}

  /** Goes on without a leader until there is another one. */
  static void begin(RaftProtocol log) {
    log.become(Follower.OF_NOBODY);
    await(log);
  }

  /**
   * Waits until it is this owner's turn to stand: the first one that can be reached begins. In a
   * new log it begins at once, as nobody can lead, and others wait for what they were asked. The
   * others leave it more time then: all logs of a cluster may begin at once, on nodes that are
   * slow.
   */
  static void await(RaftProtocol log) {
    long before =
        log.members.all().stream()
            .takeWhile(owner -> !owner.equals(log.self))
            .filter(owner -> !log.isGone(owner))
            .count();
    before += log.isReluctant() ? log.members.owners().size() : 0;
    if (log.state.term() == 0) {
      log.wakeIn(before * RaftProtocol.ANSWER_MILLIS / 2);
    } else {
      log.wakeIn((before * TURN_MILLIS + log.random.nextInt(TURN_MILLIS / 2)) << log.trials);
    }
  }

  /** Waits some time in which others may get ahead, so that not all stand at once. */
  private static void awaitOthers(RaftProtocol log) {
    log.wakeIn(RaftProtocol.ANSWER_MILLIS + log.random.nextInt(RaftProtocol.ANSWER_MILLIS));
  }

  /**
   * Tries to lead, if it may vote and a majority can be reached. An owner without its table looks
   * for a leader.
   */
  static void stand(RaftProtocol log, boolean isTrial) {
    Set<NodeId> reachable = reachable(log);
    if (!reachable.contains(log.self) || !canWin(log, reachable)) {
      log.become(Follower.OF_NOBODY);
      log.wakeAt = RaftProtocol.NEVER;
      return;
    }
    awaitOthers(log);
    if (!log.canLead()) {
      log.become(Follower.OF_NOBODY);
      log.others().forEach(peer -> log.send(peer, Signal.FIND_LEADER));
      return;
    }
    if (isTrial) { // it may be repeated soon: others are about to start, or to lose their leader
      log.wakeIn((TURN_MILLIS / 2 + log.random.nextInt(TURN_MILLIS / 2)) << log.trials);
      log.trials = Math.min(DOUBLINGS, log.trials + 1);
    } else {
      log.state = log.state.vote(log.state.term() + 1, log.self);
    }
    log.become(new Candidate(isTrial, Set.of(log.self)));
    log.others().forEach(peer -> log.reply(peer, new RequestVote(log.entries.last(), isTrial)));
  }

  private static Set<NodeId> reachable(RaftProtocol log) {
    Set<NodeId> reachable = log.members.all();
    reachable.removeIf(log::isGone);
    return reachable;
  }

  /**
   * Whether the votes of these nodes make this owner the leader. Owners that have left the cluster
   * are not waited for once an operator has accepted the loss of what only they had.
   */
  static boolean canWin(RaftProtocol log, Set<NodeId> voters) {
    Members members = log.members;
    Set<NodeId> heard = voters;
    if (log.lossAcceptedIn == members.epoch()) {
      heard = new HashSet<>(voters);
      heard.addAll(members.departed());
    }
    return members.hasMajority(voters) && members.isInAllMajorities(heard, log.hasBegun());
  }

  static void vote(RaftProtocol log, NodeId from, RequestVote request) {
    if (request.isTrial() && !hasLost(log, from)) {
      return;
    }
    NodeId vote = log.state.vote();
    boolean isFree = request.isTrial() || vote == null || vote.equals(from);
    if (!isFree && isSplitBy(log, from)) {
      await(log);
    }
    if (!isFree || request.last().compareTo(log.newest()) < 0) {
      return;
    }
    if (!request.isTrial() && vote == null) {
      log.state = log.state.vote(log.state.term(), from);
      log.become(Follower.OF_NOBODY);
      awaitOthers(log);
    }
    log.reply(from, new Vote(request.isTrial()));
  }

  /**
   * Whether this owner stands, and cannot win without one who stands, too. A is gone, and B and C
   * have each voted for themselves: neither need wait for an answer.
   */
  private static boolean isSplitBy(RaftProtocol log, NodeId rival) {
    Set<NodeId> left = reachable(log);
    left.remove(rival);
    return log.phase instanceof Candidate own && !own.isTrial() && !canWin(log, left);
  }

  /**
   * Whether this owner knows no leader. Asks the one that it knows: if that stays silent, the next
   * candidate gets the vote.
   */
  private static boolean hasLost(RaftProtocol log, NodeId candidate) {
    if (log.phase instanceof Leader leader) {
      leader.probe(log, candidate);
      return false;
    }
    log.leader().ifPresent(leader -> doubt(log, leader));
    return log.leader().isEmpty();
  }

  /** Asks the leader to show itself. If it does not in time, it is given up. */
  static void doubt(RaftProtocol log, NodeId leader) {
    log.send(leader, Signal.FIND_LEADER);
    if (log.wakeAt == RaftProtocol.NEVER) {
      log.wakeIn(RaftProtocol.ANSWER_MILLIS);
    }
  }

  /**
   * Wants to lead.
   *
   * @param isTrial whether it asks for pre-votes, before it begins a term
   * @param votes who would vote for it, or has; itself included
   */
  record Candidate(boolean isTrial, Set<NodeId> votes) implements Phase {
    Candidate {
      votes = Set.copyOf(votes);
    }

    @Override
    public void received(RaftProtocol log, NodeId from, Message.Body body) {
      if (body instanceof Vote vote) {
        if (!vote.isTrial()) {
          Promise.note(log, from, promise -> promise.vote(log.state.term()));
        }
        if (vote.isTrial() == isTrial) {
          Set<NodeId> more = new HashSet<>(votes);
          more.add(from);
          log.become(new Candidate(isTrial, more));
        }
      } else if (body.isOfLeader()) {
        log.follow(from);
        log.phase.received(log, from, body);
      }
    }

    /** Begins a term, or leads, once it has a majority. Its own vote counts when it is on disk. */
    @Override
    public void settle(RaftProtocol log) {
      if (!canWin(log, votes)) {
        return;
      }
      if (isTrial) {
        Election.stand(log, false);
      } else if (log.isAllOnDisk()) {
        log.become(Leader.begin(log));
        log.phase.settle(log);
      }
    }

    @Override
    public void wake(RaftProtocol log) {
      Election.stand(log, true);
    }
  }
}
