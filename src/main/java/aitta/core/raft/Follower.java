package aitta.core.raft;

import aitta.core.model.NodeId;
import aitta.core.raft.Message.Append;
import aitta.core.raft.Message.AppendRejected;
import aitta.core.raft.Message.Appended;
import aitta.core.raft.Message.Committed;
import aitta.core.raft.Message.Confirm;
import aitta.core.raft.Message.Confirmed;
import aitta.core.raft.Message.Signal;
import aitta.core.raft.Message.SnapshotRequired;
import java.util.stream.Stream;

/**
 * Follows a leader, or waits for one.
 *
 * @param leader null for none
 * @param isCopying whether the shell was asked to copy the state of this leader
 */
record Follower(NodeId leader, boolean isCopying) implements Phase {
  static final Follower OF_NOBODY = new Follower(null, false);

  @Override
  public void received(RaftProtocol log, NodeId from, Message.Body body) {
    if (!body.isOfLeader()) {
      return;
    }
    log.follow(from);
    if (body instanceof Committed decided && !log.members.owners().contains(log.self)) {
      if (decided.last().epoch() == log.state.epoch()) {
        SnapshotTransfer.leave(log);
      } else {
        log.wakeIn(RaftProtocol.ANSWER_MILLIS); // a candidate may still need this vote
      }
      return;
    }
    if (log.isWhole() && isGivenUp(log, body)) {
      SnapshotTransfer.begin(log);
    }
    if (body instanceof Confirm confirm) {
      log.send(from, new Confirmed(confirm.read()));
    } else if (body instanceof SnapshotRequired needed && log.isWhole()) {
      if (hasUpTo(log, needed.base())) {
        log.decided = Math.max(log.decided, needed.base().index()); // it may not be told again
        log.reply(from, new Appended(needed.base().index())); // a late message
      } else {
        SnapshotTransfer.begin(log);
      }
    }
    if (!log.isWhole()) {
      SnapshotTransfer.from(log, from);
    } else if (body instanceof Append append) {
      append(log, from, append);
    } else if (body instanceof Committed decided) {
      decided(log, from, decided.last());
    } else if (body == Signal.TAKE_OVER
        && log.isReluctant()
        && log.members.owners().contains(from)) {
      log.send(from, Signal.FIND_LEADER); // it shall go on, which a former owner must not
    } else if (body == Signal.TAKE_OVER && log.canLead()) {
      Election.stand(log, false);
    }
    if (log.entries.at(log.decided).term() == log.state.term()) {
      Promise.note(log, from, promise -> promise.has(log.state.term(), log.decided));
    }
  }

  private static void decided(RaftProtocol log, NodeId from, Position last) {
    if (log.entries.has(last)) {
      log.decided = Math.max(log.decided, last.index());
    } else if (last.index() > log.decided) {
      lacks(log, from, last.index());
    }
  }

  private static void append(RaftProtocol log, NodeId from, Append append) {
    Position before = append.before();
    if (!log.isWhole()) {
      SnapshotTransfer.from(log, from);
      return;
    }
    if (!hasUpTo(log, before)) {
      lacks(log, from, before.index());
      return;
    }
    append.entries().forEach(entry -> take(log, entry));
    long last = before.index() + append.entries().size();
    log.decided = Math.max(log.decided, Math.min(append.decided(), last));
    log.everywhere = Math.max(log.everywhere, append.everywhere());
    log.reply(from, new Appended(last));
  }

  /**
   * Whether the leader has other entries in place of decided ones: an operator has accepted their
   * loss while this owner was away, or has forced one of the epochs that it has missed.
   */
  private static boolean isGivenUp(RaftProtocol log, Message.Body body) {
    Position own = log.entries.at(log.decided);
    boolean hasMissedEpochs = own.epoch() + 1 < log.state.epoch();
    return (hasMissedEpochs || Recovering.isLossBetween(own.term(), log.state.term()))
        && positionsIn(body).anyMatch(at -> at.index() <= log.decided && !hasUpTo(log, at));
  }

  private static Stream<Position> positionsIn(Message.Body body) {
    if (body instanceof Append append) {
      return Stream.concat(Stream.of(append.before()), append.entries().stream().map(Entry::at));
    }
    return body instanceof Committed decided
        ? Stream.of(decided.last())
        : body instanceof SnapshotRequired needed ? Stream.of(needed.base()) : Stream.empty();
  }

  /**
   * Whether this owner has what the leader has up to {@code last}. Entries up to the base are
   * decided, so every leader has the same.
   */
  private static boolean hasUpTo(RaftProtocol log, Position last) {
    Position base = log.entries.base();
    return last.index() < base.index() ? last.compareTo(base) < 0 : log.entries.has(last);
  }

  /** Takes an entry of the leader, in place of others that were never decided. */
  private static void take(RaftProtocol log, Entry entry) {
    long index = entry.at().index();
    if (index <= log.entries.base().index() || log.entries.has(entry.at())) {
      return;
    }
    if (index <= log.entries.lastIndex()) {
      if (index <= log.decided) {
        throw new IllegalStateException(entry + " would replace a decided entry of " + log);
      }
      log.entries = log.entries.upTo(index - 1);
      log.disk = log.disk.truncated(index - 1);
    }
    log.entries = log.entries.with(entry);
  }

  private static void lacks(RaftProtocol log, NodeId leader, long index) {
    long next = Math.min(log.entries.lastIndex(), index - 1);
    log.reply(leader, new AppendRejected(index, Math.max(log.decided, next)));
  }

  @Override
  public void wake(RaftProtocol log) {
    Election.stand(log, true);
  }

  @Override
  public void reachable(RaftProtocol log, NodeId peer, boolean isReachable) {
    if (!isReachable && peer.equals(leader)) {
      Election.begin(log);
    } else if (isReachable && leader == null) {
      Election.await(log);
    } else if (isReachable && peer.equals(leader)) {
      Election.doubt(log, leader);
    }
  }
}
