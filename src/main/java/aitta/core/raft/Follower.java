package aitta.core.raft;

import aitta.core.model.Invariant;
import aitta.core.model.NodeId;
import aitta.core.raft.Message.Append;
import aitta.core.raft.Message.AppendRejected;
import aitta.core.raft.Message.Appended;
import aitta.core.raft.Message.Committed;
import aitta.core.raft.Message.Confirm;
import aitta.core.raft.Message.Confirmed;
import aitta.core.raft.Message.Signal;
import aitta.core.raft.Message.SnapshotRequired;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The follower role.
 *
 * @param leader the current leader, or null if it is unknown
 * @param isInstallingSnapshot whether a {@link Effects.FetchSnapshot} for this leader has already
 *     been emitted
 */
record Follower(@Nullable NodeId leader, boolean isInstallingSnapshot) implements RaftRole {
  static final Follower WITHOUT_LEADER = new Follower(null, false);

  /** How often a former owner asks whether its successor has the data. */
  private static final int SUCCESSOR_POLL_MILLIS = 2_000;

  @Override
  public void received(RaftProtocol raft, NodeId from, Message.Body body) {
    if (!body.isFromLeader()) {
      return;
    }
    raft.follow(from);
    if (!raft.members().owners().contains(raft.self()) && !raft.isLearner()) {
      boolean isFutureOwner = raft.members().futureOwners().contains(raft.self());
      if (!isFutureOwner && body instanceof Append append) {
        learnOutcome(raft, append);
        raft.send(from, Signal.NOT_LEARNING);
      }
      if (!isFutureOwner && raft.members().formerVoters().contains(raft.self())) {
        retireIfReleased(raft, body);
      }
      return;
    }
    boolean hasConflict = raft.isWhole() && conflictsWithCommitted(raft, body);
    if (hasConflict && !mayDiscardCommitted(raft)) {
      raft.become(Diverged.INSTANCE);
      return;
    }
    boolean needsSnapshot =
        !raft.isWhole() || hasConflict || (raft.isLearner() && body instanceof SnapshotRequired);
    if (body instanceof Confirm confirm) {
      raft.send(from, new Confirmed(confirm.read()));
    } else if (body instanceof SnapshotRequired needed && !needsSnapshot) {
      if (matchesUpTo(raft, needed.base())) {
        // Commit up to the leader's compacted entries now, because the leader may not send this
        // commit index again.
        raft.commitUpTo(needed.base().index());
        // The snapshot request was stale, so report the log position instead.
        raft.sendAfterPersist(from, new Appended(needed.base().index()));
      } else {
        needsSnapshot = true;
      }
    }
    if (needsSnapshot) {
      SnapshotTransfer.from(raft, from);
    } else if (body instanceof Append append) {
      append(raft, from, append);
    } else if (body instanceof Committed committed) {
      committed(raft, from, committed.last());
      raft.allowCompactionUpTo(committed.minMatchIndex());
    } else if (body == Signal.TAKE_OVER
        && raft.avoidsLeadership()
        && raft.members().owners().contains(from)) {
      // Decline the leadership transfer, so that the current leader remains. A leader that no
      // longer owns the range must be replaced, so its transfer is never declined.
      raft.send(from, Signal.FIND_LEADER);
    } else if (body == Signal.TAKE_OVER && raft.canLead()) {
      Election.campaign(raft, false);
    }
    if (raft.log().at(raft.commitIndex()).term() == raft.state().term()) {
      raft.recordPromise(from, promise -> promise.has(raft.state().term(), raft.commitIndex()));
    }
  }

  /**
   * Resolves the last entry of a former owner, which stores no further entries. For example, A
   * proposes entry 7 and is then replaced as an owner. The next epoch begins either after that
   * entry, which commits it, or in its place.
   */
  private static void learnOutcome(RaftProtocol raft, Append append) {
    Position before = append.before();
    if (raft.isWhole()
        && raft.log().has(before)
        && append.commitIndex() > before.index()
        && !append.entries().isEmpty()) {
      raft.commitUpTo(before.index());
      if (raft.log().lastIndex() > before.index()
          && !raft.log().has(append.entries().get(0).at())) {
        raft.notifyShell(new Effects.ProposalRejected(raft.log().last()));
      }
    }
  }

  /** Retires a former owner's replica if the leader no longer needs it, or asks again later. */
  private static void retireIfReleased(RaftProtocol raft, Message.Body body) {
    if (!(body instanceof Committed committed && committed.last().epoch() == raft.epoch())) {
      raft.wakeIn(RaftProtocol.RESPONSE_TIMEOUT_MILLIS); // A candidate may still need its vote.
    } else if (committed.awaitsSuccessor() && raft.state().table() != HardState.Table.COPYING) {
      raft.wakeIn(SUCCESSOR_POLL_MILLIS);
    } else {
      SnapshotTransfer.leave(raft);
    }
  }

  /**
   * Reports the log position to a less preferred leader. That leader then repeats the leadership
   * transfer that this replica may have declined.
   */
  void reclaimLeadership(RaftProtocol raft) {
    List<NodeId> owners = raft.members().owners();
    int rank = owners.indexOf(raft.self());
    if (leader != null && raft.canLead() && rank >= 0 && rank < owners.indexOf(leader)) {
      rejectAppend(raft, leader, raft.log().lastIndex() + 1);
    }
  }

  private static void committed(RaftProtocol raft, NodeId from, Position last) {
    if (raft.log().has(last)) {
      raft.commitUpTo(last.index());
    } else if (last.index() > raft.commitIndex()) {
      rejectAppend(raft, from, last.index());
    }
  }

  private static void append(RaftProtocol raft, NodeId from, Append append) {
    Position before = append.before();
    if (!matchesUpTo(raft, before)) {
      rejectAppend(raft, from, before.index());
      return;
    }
    appendEntries(raft, append.entries());
    long last = before.index() + append.entries().size();
    raft.commitUpTo(Math.min(append.commitIndex(), last));
    raft.allowCompactionUpTo(append.minMatchIndex());
    raft.sendAfterPersist(from, new Appended(last));
  }

  /**
   * Returns whether the leader's log conflicts with entries that this replica has committed.
   * Positions only grow along a log, so a later index with an older epoch or term is a conflict
   * too. It is the only evidence if the leader has compacted the index of the last commit.
   */
  private static boolean conflictsWithCommitted(RaftProtocol raft, Message.Body body) {
    if (body instanceof Append append) {
      boolean conflicts = conflictsWithCommitted(raft, append.before());
      for (Entry entry : append.entries()) {
        conflicts = conflicts || conflictsWithCommitted(raft, entry.at());
      }
      return conflicts;
    }
    return body instanceof Committed committed
        ? conflictsWithCommitted(raft, committed.last())
        : body instanceof SnapshotRequired needed && conflictsWithCommitted(raft, needed.base());
  }

  /**
   * Returns whether an operator has accepted a loss or forced a change of owners since this
   * replica's last commit. A learner's log never counts, because the owners decide for the range.
   */
  private static boolean mayDiscardCommitted(RaftProtocol raft) {
    Position own = raft.log().at(raft.commitIndex());
    Position now = new Position(raft.epoch(), raft.state().term(), own.index());
    return raft.isLearner() || !Position.continues(now.era(), own.era());
  }

  private static boolean conflictsWithCommitted(RaftProtocol raft, Position at) {
    Position own = raft.log().at(raft.commitIndex());
    return at.index() <= own.index() ? !matchesUpTo(raft, at) : at.compareTo(own) < 0;
  }

  /**
   * Returns whether this replica's log matches the leader's up to {@code last}. Compacted entries
   * are committed, so they match every leader's log.
   */
  private static boolean matchesUpTo(RaftProtocol raft, Position last) {
    Position base = raft.log().base();
    return last.index() < base.index() ? last.compareTo(base) < 0 : raft.log().has(last);
  }

  /**
   * Appends those of the leader's entries that the log lacks, first truncating any uncommitted
   * entries that conflict with them.
   */
  private static void appendEntries(RaftProtocol raft, List<Entry> entries) {
    int known = 0;
    while (known < entries.size() && isKnown(raft, entries.get(known).at())) {
      known++;
    }
    if (known == entries.size()) {
      return;
    }
    Position first = entries.get(known).at();
    if (first.index() <= raft.log().lastIndex()) {
      Invariant.check(
          first.index() > raft.commitIndex(),
          "entry %s would overwrite a committed entry of replica %s",
          first,
          raft);
      raft.truncate(first.index() - 1);
    }
    raft.append(entries.subList(known, entries.size()));
  }

  private static boolean isKnown(RaftProtocol raft, Position at) {
    return at.index() <= raft.log().base().index() || raft.log().has(at);
  }

  private static void rejectAppend(RaftProtocol raft, NodeId leader, long index) {
    long next = Math.min(raft.log().lastIndex(), index - 1);
    raft.sendAfterPersist(leader, new AppendRejected(index, Math.max(raft.commitIndex(), next)));
  }

  @Override
  public void onTimeout(RaftProtocol raft) {
    Election.campaign(raft, true);
  }

  @Override
  public void reachable(RaftProtocol raft, NodeId peer, boolean isReachable) {
    if (!isReachable && peer.equals(leader)) {
      Election.begin(raft);
    } else if (isReachable && leader == null) {
      Election.startElectionTimer(raft);
    } else if (isReachable && peer.equals(leader)) {
      Election.pingLeader(raft, peer);
    }
  }
}
