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
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides entries.
 *
 * @param first index of the empty entry that its term begins with
 * @param told index up to which followers were told that entries are decided
 * @param heir who was asked to take over; null for nobody
 */
record Leader(
    long first, Map<NodeId, FollowerProgress> peers, long told, PendingReads reads, NodeId heir)
    implements Phase {
  private static final int RETRY_MILLIS = 250;
  private static final int TELL_MILLIS = 200;
  private static final int BATCH_BYTES = 1 << 20;

  /** Begins the term with an empty entry: older ones count as decided with it, never before. */
  static Leader begin(RaftProtocol log) {
    long last = log.entries.lastIndex();
    Map<NodeId, FollowerProgress> peers = new TreeMap<>();
    log.members.owners().stream()
        .filter(owner -> !owner.equals(log.self))
        .forEach(owner -> peers.put(owner, FollowerProgress.after(last)));
    log.add(Entry.Content.NONE);
    log.wakeAt = RaftProtocol.NEVER;
    return new Leader(last + 1, peers, log.delivered, PendingReads.NONE, null);
  }

  private void with(RaftProtocol log, NodeId id, FollowerProgress peer) {
    Map<NodeId, FollowerProgress> changed = new TreeMap<>(peers);
    changed.put(id, peer);
    log.become(new Leader(first, changed, told, reads, heir));
  }

  private void with(RaftProtocol log, PendingReads now) {
    log.become(new Leader(first, peers, told, now, heir));
  }

  private void with(RaftProtocol log, long nowTold, NodeId nowHeir) {
    log.become(new Leader(first, peers, nowTold, reads, nowHeir));
  }

  private static Leader now(RaftProtocol log) {
    return (Leader) log.phase;
  }

  /** Whether nothing stands in the way of the next entry. */
  boolean isFree(RaftProtocol log) {
    return heir == null && isReady(log) && log.delivered == log.entries.lastIndex();
  }

  /** See {@link RaftProtocol#isReplicated}. */
  boolean isReplicated(RaftProtocol log) {
    return peers.values().stream().anyMatch(peer -> !peer.isCopying() && peer.has() >= log.decided)
        || isWithFormerOwner(log);
  }

  /**
   * {A,B,C} has become {A,B} while B was behind, and B has yet to copy the table of A. Until it
   * has, nothing is decided, and C keeps its table: that of A is not the only one. C need not have
   * an entry that is still open: that would wait for B, and B for a table that can't be read.
   */
  private static boolean isWithFormerOwner(RaftProtocol log) {
    return log.members.owners().size() > 1
        && log.entries.at(log.decided).epoch() < log.state.epoch()
        && log.formerOwnerHas.entrySet().stream()
            .filter(
                has -> !log.isGone(has.getKey()) && log.members.remaining().contains(has.getKey()))
            .anyMatch(
                has -> has.getValue().compareTo(log.entries.lastWithContent(log.decided)) >= 0);
  }

  private boolean isReady(RaftProtocol log) {
    return log.delivered >= first;
  }

  void propose(RaftProtocol log, Entry.Content content) {
    log.add(content);
    with(log, log.delivered, null); // the entry's message tells it
  }

  void read(RaftProtocol log, long number) {
    with(log, reads.ask(number));
  }

  @Override
  public void received(RaftProtocol log, NodeId from, Message.Body body) {
    FollowerProgress peer = peers.get(from);
    if (peer == null) {
      if (body == Signal.FIND_LEADER) {
        probe(log, from);
      }
    } else if (body instanceof Appended appended) {
      with(log, from, peer.appended(appended.index()));
      if (appended.index() >= first) {
        Promise.note(log, from, promise -> promise.has(log.state.term(), appended.index()));
      }
    } else if (body instanceof AppendRejected lacks) {
      lacks(log, from, lacks);
    } else if (body == Signal.COPYING) {
      with(log, from, peer.copying());
    } else if (body instanceof Confirmed confirmed) {
      with(log, from, peer.heard());
      now(log).with(log, reads.confirm(from, confirmed.read()));
    } else if (body == Signal.FIND_LEADER) {
      if (from.equals(heir)) {
        with(log, told, null); // it does not want to lead
      }
      now(log).probe(log, from);
    } else if (body.isOfLeader()) {
      throw new IllegalStateException(from + " leads in the same term as " + log);
    }
  }

  /** Goes back to what the peer has, or lets it copy the state if it lacks even the base. */
  private void lacks(RaftProtocol log, NodeId id, AppendRejected lacks) {
    long base = log.entries.base().index();
    with(log, id, peers.get(id).lacks(Math.max(lacks.last(), base)));
    if (lacks.index() <= base) {
      log.send(id, new SnapshotRequired(log.entries.base()));
      now(log).with(log, id, now(log).peers.get(id).sent(base));
    }
  }

  /** Asks a peer whether it has all that was sent to it. */
  void probe(RaftProtocol log, NodeId id) {
    if (!peers.containsKey(id)) { // an owner of the epoch before
      log.send(id, new Committed(log.entries.at(log.delivered)));
      return;
    }
    FollowerProgress peer = peers.get(id);
    long before = Math.max(peer.next() - 1, log.entries.base().index());
    append(log, id, before, List.of());
    with(log, id, peer.sent(before));
  }

  private static void append(RaftProtocol log, NodeId to, long before, List<Entry> entries) {
    log.send(to, new Append(log.entries.at(before), entries, log.delivered, log.everywhere));
  }

  @Override
  public void settle(RaftProtocol log) {
    decide(log);
    log.deliver();
    for (NodeId id : peers.keySet()) {
      now(log).sendEntries(log, id);
    }
    now(log).confirmReads(log);
    now(log).handOver(log);
    now(log).setTimer(log);
  }

  /**
   * Finds what a majority has on disk. Entries of earlier terms count only together with one of
   * this term: Raft, figure 3.7.
   */
  private void decide(RaftProtocol log) {
    List<NodeId> owners = log.members.owners();
    long[] has = new long[owners.size()];
    Arrays.setAll(
        has,
        i -> owners.get(i).equals(log.self) ? log.disk.safe() : peers.get(owners.get(i)).has());
    Arrays.sort(has);
    long byMajority = has[(has.length - 1) / 2];
    if (byMajority >= first) {
      log.decided = Math.max(log.decided, byMajority);
    }
    log.everywhere = Math.max(log.everywhere, has[0]);
  }

  private void sendEntries(RaftProtocol log, NodeId id) {
    FollowerProgress peer = peers.get(id);
    if (peer.isAsked() || peer.isCopying() || log.isGone(id)) {
      return;
    }
    long before = peer.next() - 1;
    if (before < log.entries.base().index()) {
      probe(log, id);
    } else if (before < log.entries.lastIndex()) {
      List<Entry> entries = log.entries.batch(before, BATCH_BYTES);
      append(log, id, before, entries);
      with(log, id, peer.sent(before + entries.size()));
    }
  }

  private void confirmReads(RaftProtocol log) {
    if (!isReady(log) || !reads.isWaiting()) {
      return;
    }
    if (!reads.isRoundOpen()) {
      PendingReads round = reads.begin(log.self);
      peers.keySet().stream()
          .filter(id -> !log.isGone(id))
          .sorted(Comparator.comparingInt(id -> peers.get(id).misses()))
          .limit(log.members.owners().size() / 2)
          .forEach(id -> log.send(id, new Confirm(round.round())));
      with(log, round);
      if (peers.isEmpty()) {
        now(log).confirmReads(log);
      }
    } else if (log.members.hasMajority(reads.confirmed())) {
      log.answer(new Effects.ReadConfirmed(reads.round()));
      with(log, reads.end());
      now(log).confirmReads(log);
    }
  }

  /** Hands over to the first owner that is reachable and has everything, if that is another one. */
  private void handOver(RaftProtocol log) {
    if (!isFree(log)) {
      return;
    }
    for (NodeId owner : log.members.owners()) {
      if (owner.equals(log.self)) {
        return;
      }
      FollowerProgress peer = peers.get(owner);
      boolean hasAll = peer.has() == log.entries.lastIndex() && peer.misses() == 0;
      if (hasAll && !peer.wasOffered() && !log.isGone(owner)) {
        offer(log, owner);
        return;
      }
    }
    giveAway(log); // a former owner asks until one takes over: offers may be lost
  }

  private void offer(RaftProtocol log, NodeId id) {
    log.send(id, Signal.TAKE_OVER);
    with(log, id, peers.get(id).offered(true));
    now(log).with(log, told, id);
  }

  /** Hands over to whoever has most. Where that one does not want to, the others get their turn. */
  void giveAway(RaftProtocol log) {
    List<NodeId> reachable =
        peers.keySet().stream()
            .filter(id -> !log.isGone(id) && !peers.get(id).isCopying())
            .toList();
    if (reachable.stream().allMatch(id -> peers.get(id).wasOffered())) {
      reachable.forEach(id -> now(log).with(log, id, peers.get(id).offered(false)));
    }
    Leader now = now(log);
    reachable.stream()
        .filter(id -> !now.peers.get(id).wasOffered())
        .max(Comparator.comparingLong(id -> peers.get(id).has()))
        .ifPresent(id -> now.offer(log, id));
  }

  private boolean awaits(RaftProtocol log, NodeId id) {
    return !log.isGone(id) && (peers.get(id).isAsked() || reads.lacks(id));
  }

  private void setTimer(RaftProtocol log) {
    boolean isAwaiting = heir != null;
    for (NodeId id : peers.keySet()) {
      isAwaiting |= awaits(log, id);
    }
    if (!isAwaiting && told == log.delivered) {
      log.wakeAt = RaftProtocol.NEVER;
    } else if (log.wakeAt == RaftProtocol.NEVER) {
      log.wakeIn(isAwaiting ? RETRY_MILLIS : TELL_MILLIS);
    }
  }

  @Override
  public void wake(RaftProtocol log) {
    if (told < log.delivered) {
      Committed decided = new Committed(log.entries.at(log.delivered));
      peers.keySet().stream().filter(id -> !log.isGone(id)).forEach(id -> log.send(id, decided));
    }
    with(log, log.delivered, null);
    for (NodeId id : peers.keySet()) {
      if (awaits(log, id)) {
        now(log).missed(log, id);
      }
    }
    now(log).stepDownIfAlone(log);
  }

  private void missed(RaftProtocol log, NodeId id) {
    FollowerProgress peer = peers.get(id).missed();
    with(log, id, peer);
    if (reads.lacks(id)) {
      log.send(id, new Confirm(reads.round()));
    }
    if (peer.isAsked() && peer.isToBeAsked()) {
      now(log).probe(log, id);
    }
  }

  private void stepDownIfAlone(RaftProtocol log) {
    List<NodeId> reachable =
        log.members.owners().stream()
            .filter(id -> !log.isGone(id))
            .filter(id -> id.equals(log.self) || !peers.get(id).isSilent())
            .toList();
    if (!log.members.hasMajority(reachable)) {
      Election.begin(log);
    }
  }

  @Override
  public void reachable(RaftProtocol log, NodeId peer, boolean isReachable) {
    if (isReachable && peers.containsKey(peer)) {
      with(log, peer, peers.get(peer).offered(false));
      now(log).probe(log, peer);
    } else {
      stepDownIfAlone(log);
    }
  }

  /** Says what is left open when this owner leads no more. */
  void end(RaftProtocol log) {
    Position last = log.entries.last();
    if (last.index() > Math.max(first, log.delivered)) {
      log.answer(new Effects.ProposalUncertain(last));
    }
    if (reads.isWaiting()) {
      log.answer(new Effects.ReadRejected(reads.asked()));
    }
  }
}
