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
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leader role: replicates and commits entries, confirms reads and transfers leadership.
 *
 * @param first index of the no-op entry that starts this leader's term
 * @param firstBase the index up to which the log could be compacted when the term began
 * @param peers the other owners, and the learners
 * @param announced what was last announced to the followers
 * @param transferTarget the target of a pending leadership transfer, or null
 */
record Leader(
    long first,
    long firstBase,
    Map<NodeId, FollowerProgress> peers,
    Notice announced,
    PendingReads reads,
    @Nullable NodeId transferTarget)
    implements RaftRole {
  private static final int RETRY_MILLIS = 250;
  private static final int COMMIT_NOTICE_MILLIS = 200;

  /** The size up to which one append has both stored entries and entries that are being written. */
  private static final int MIXED_APPEND_BYTES = 1 << 20;

  /** The indexes up to which followers may apply their entries and compact their logs. */
  record Notice(long commitIndex, long minMatchIndex) {
    static Notice of(RaftProtocol raft) {
      return new Notice(raft.lastApplied(), raft.minMatchIndex());
    }

    boolean isOutdated(RaftProtocol raft) {
      return commitIndex < raft.lastApplied() || minMatchIndex < raft.minMatchIndex();
    }
  }

  /**
   * Starts the term by appending a no-op entry. Entries of earlier terms are committed only
   * together with that entry.
   */
  static Leader begin(RaftProtocol raft) {
    long last = raft.log().lastIndex();
    Map<NodeId, FollowerProgress> peers = new TreeMap<>();
    raft.members().owners().stream()
        .filter(owner -> !owner.equals(raft.self()))
        .forEach(owner -> peers.put(owner, FollowerProgress.after(last)));
    raft.add(Entry.Content.NONE);
    raft.cancelTimer();
    long base = Math.max(raft.log().base().index(), raft.minMatchIndex());
    return new Leader(last + 1, base, peers, Notice.of(raft), PendingReads.NONE, null);
  }

  private void with(RaftProtocol raft, NodeId id, FollowerProgress peer) {
    Map<NodeId, FollowerProgress> changed = new TreeMap<>(peers);
    changed.put(id, peer);
    raft.become(new Leader(first, firstBase, changed, announced, reads, transferTarget));
  }

  private void with(RaftProtocol raft, PendingReads now) {
    raft.become(new Leader(first, firstBase, peers, announced, now, transferTarget));
  }

  private void with(RaftProtocol raft, Notice notice, @Nullable NodeId target) {
    raft.become(new Leader(first, firstBase, peers, notice, reads, target));
  }

  private FollowerProgress progress(NodeId follower) {
    return Objects.requireNonNull(peers.get(follower));
  }

  private static Leader now(RaftProtocol raft) {
    return (Leader) raft.role();
  }

  /**
   * Returns whether a new entry may be proposed: all earlier entries are applied, and no leadership
   * transfer is pending or about to begin.
   */
  boolean canPropose(RaftProtocol raft) {
    return isIdle(raft) && awaitedSuccessor(raft) == null;
  }

  /**
   * Returns a more preferred owner that can take over as soon as it acknowledges the entries that
   * it was sent, or null. Proposals pause for that owner. Otherwise, an owner that responds later
   * than the majority would never have the last entry of a busy range. Ongaro, section 3.10.
   */
  private @Nullable NodeId awaitedSuccessor(RaftProtocol raft) {
    for (NodeId owner : preferredOwners(raft)) {
      FollowerProgress peer = progress(owner);
      boolean isClose = peer.matchIndex() >= first && peer.nextIndex() > raft.log().lastIndex();
      if (isClose && peer.isWorthAPause() && raft.maySucceed(owner)) {
        return owner;
      }
    }
    return null;
  }

  /** Returns the owners before this leader, or all others if it avoids the leadership. */
  private static List<NodeId> preferredOwners(RaftProtocol raft) {
    List<NodeId> owners = raft.members().owners();
    int rank = owners.indexOf(raft.self());
    return rank < 0 || raft.avoidsLeadership()
        ? owners.stream().filter(owner -> !owner.equals(raft.self())).toList()
        : owners.subList(0, rank);
  }

  private boolean isIdle(RaftProtocol raft) {
    return transferTarget == null && isReady(raft) && raft.lastApplied() == raft.log().lastIndex();
  }

  private boolean isReady(RaftProtocol raft) {
    return raft.lastApplied() >= first;
  }

  void propose(RaftProtocol raft, Entry.Content content) {
    raft.add(content);
    // The append that carries the new entry also announces the commit index.
    with(raft, Notice.of(raft), null);
    if (!isAwaiting(raft)) {
      raft.cancelTimer(); // The timer was set only for that announcement.
    }
  }

  void read(RaftProtocol raft, long number) {
    with(raft, reads.ask(number));
  }

  @Override
  public void received(RaftProtocol raft, NodeId from, Message.Body body) {
    FollowerProgress peer = peers.get(from);
    if (peer == null) {
      if (body == Signal.FIND_LEADER) {
        probe(raft, from);
      }
    } else if (body instanceof Appended appended) {
      Invariant.check(
          appended.index() <= raft.log().lastIndex(),
          "a follower acknowledged entry %d, but the leader's last entry is %d",
          appended.index(),
          raft.log().lastIndex());
      with(raft, from, peer.appended(appended.index()));
      if (appended.index() >= first && raft.members().owners().contains(from)) {
        raft.recordPromise(from, promise -> promise.has(raft.state().term(), appended.index()));
      }
    } else if (body instanceof AppendRejected lacks) {
      lacks(raft, from, lacks);
    } else if (body instanceof Message.RecoveryRequest) {
      with(raft, from, peer.recovering()); // An offer of the leadership would be wasted now.
    } else if (body == Signal.COPYING) {
      with(raft, from, peer.copying());
    } else if (body instanceof Confirmed confirmed) {
      with(raft, from, peer.heard());
      now(raft).with(raft, reads.confirm(from, confirmed.read()));
    } else if (body == Signal.FIND_LEADER) {
      if (from.equals(transferTarget)) {
        with(raft, announced, null); // The follower has declined the leadership transfer.
      }
      now(raft).probe(raft, from);
    } else {
      Invariant.check(
          !body.isFromLeader(), "two leaders in one term: node %s and replica %s", from, raft);
    }
  }

  /**
   * Handles a rejected append by moving the follower's next index back. If the follower needs
   * compacted entries, asks it to fetch a snapshot.
   */
  private void lacks(RaftProtocol raft, NodeId id, AppendRejected lacks) {
    long base = raft.log().base().index();
    // A snapshot from before an accepted loss can reach beyond this log.
    long last = Math.min(lacks.last(), raft.log().lastIndex());
    with(raft, id, progress(id).rejected(Math.max(last, base)));
    if (lacks.index() <= base || lacks.last() < base) {
      raft.send(id, new SnapshotRequired(raft.log().base()));
      now(raft).with(raft, id, now(raft).progress(id).sent(base));
    }
  }

  /** Sends an empty append to check whether a follower has all the entries that were sent to it. */
  void probe(RaftProtocol raft, NodeId id) {
    if (!peers.containsKey(id)) {
      boolean isFutureOwner = raft.members().futureOwners().contains(id);
      raft.send(id, isFutureOwner ? new SnapshotRequired(raft.log().base()) : forFormerOwner(raft));
      return;
    }
    FollowerProgress peer = progress(id);
    long before = Math.max(peer.nextIndex() - 1, raft.log().base().index());
    append(raft, id, before, List.of());
    with(raft, id, peer.sent(before));
  }

  /** A former owner stores no further entries. It needs to know whether it may delete its data. */
  private Committed forFormerOwner(RaftProtocol raft) {
    boolean isHandedOff =
        raft.members().owners().stream()
            .filter(id -> !id.equals(raft.self()) && !raft.members().previousOwners().contains(id))
            .allMatch(successor -> progress(successor).matchIndex() >= first);
    Position applied = raft.applied();
    return isHandedOff ? new Committed(applied, 0) : Committed.awaitingSuccessor(applied.epoch());
  }

  private static void append(RaftProtocol raft, NodeId to, long before, List<Entry> entries) {
    raft.send(
        to, new Append(raft.log().at(before), entries, raft.lastApplied(), raft.minMatchIndex()));
  }

  @Override
  public void advance(RaftProtocol raft) {
    advanceCommitIndex(raft);
    raft.deliver();
    followLearners(raft);
    now(raft).advanceMinMatchIndex(raft);
    for (NodeId id : now(raft).peers.keySet()) {
      now(raft).sendEntries(raft, id);
    }
    now(raft).confirmReads(raft);
    now(raft).handOver(raft);
    now(raft).setTimer(raft);
  }

  /** Starts to replicate to new learners, and stops replicating to former ones. */
  private void followLearners(RaftProtocol raft) {
    List<NodeId> owners = raft.members().owners();
    if (raft.unorderedLearners().isEmpty() && owners.containsAll(peers.keySet())) {
      return;
    }
    Map<NodeId, FollowerProgress> changed = new TreeMap<>(peers);
    changed.keySet().removeIf(id -> !owners.contains(id) && !raft.unorderedLearners().contains(id));
    raft.unorderedLearners()
        .forEach(id -> changed.putIfAbsent(id, FollowerProgress.after(raft.log().lastIndex())));
    changed.remove(raft.self());
    raft.become(new Leader(first, firstBase, changed, announced, reads, transferTarget));
  }

  /**
   * Advances the commit index to the highest entry that a majority has on disk. Entries of earlier
   * terms are committed only together with an entry of this term. Ongaro, figure 3.7.
   */
  private void advanceCommitIndex(RaftProtocol raft) {
    List<NodeId> owners = raft.members().owners();
    long[] has = new long[owners.size()];
    Arrays.setAll(
        has,
        i ->
            owners.get(i).equals(raft.self())
                ? raft.disk().durableIndex()
                : progress(owners.get(i)).matchIndex());
    Arrays.sort(has);
    long byMajority = has[(has.length - 1) / 2];
    if (byMajority >= first && byMajority > raft.commitIndex()) {
      if (raft.log().at(raft.commitIndex()).epoch() < raft.epoch()) {
        announceEpoch(raft);
      }
      raft.commitUpTo(byMajority);
    }
  }

  /**
   * Sends the no-op that begins this epoch to the former owners, once it is committed. One of them
   * may have led until now, and needs the outcome of its last proposal and a leader for its queued
   * requests.
   */
  private static void announceEpoch(RaftProtocol raft) {
    long before = raft.commitIndex();
    while (raft.log().at(before + 1).epoch() < raft.epoch()) {
      before++;
    }
    Entry noOp = new Entry(raft.log().at(before + 1), Entry.Content.NONE);
    Append append = new Append(raft.log().at(before), List.of(noOp), before + 1, 0);
    raft.others()
        .filter(id ->
            !raft.members().owners().contains(id) && !raft.members().futureOwners().contains(id))
        .forEach(id -> raft.send(id, append));
  }

  /**
   * Determines how far all owners may compact their logs. A follower that has not responded in this
   * term may need any entry. No entries are kept for a follower that needs a snapshot anyway, until
   * that snapshot is taken.
   */
  private void advanceMinMatchIndex(RaftProtocol raft) {
    long base = raft.log().base().index();
    long unneeded = raft.lastApplied();
    for (FollowerProgress peer : peers.values()) {
      long has = Math.max(peer.matchIndex(), firstBase);
      if (has >= base && !peer.isInstallingSnapshot()) {
        unneeded = Math.min(unneeded, has);
      }
    }
    raft.allowCompactionUpTo(Math.min(unneeded, raft.snapshotIndex()));
  }

  private void sendEntries(RaftProtocol raft, NodeId id) {
    FollowerProgress peer = progress(id);
    if (!peer.isReady() || raft.isUnreachable(id)) {
      return;
    }
    long before = peer.nextIndex() - 1;
    if (before < raft.log().base().index()) {
      probe(raft, id);
    } else if (before < raft.log().lastIndex()) {
      long inTransit = raft.stored().inTransitUpTo(id, before + 1);
      List<Entry> entries = inTransit > before ? List.of() : entriesAfter(raft, id, before);
      if (!entries.isEmpty()) {
        append(raft, id, before, entries);
      }
      long sent = Math.max(inTransit, before + entries.size());
      if (sent > before) {
        with(raft, id, peer.sent(sent));
      }
    } else if (before == raft.log().lastIndex() && peer.matchIndex() < before) {
      probe(raft, id); // After a snapshot, the follower has all entries but has acknowledged none.
    }
  }

  /** Returns the next entries for a follower, or none if they cannot be loaded now. */
  private static List<Entry> entriesAfter(RaftProtocol raft, NodeId id, long before) {
    long durable = raft.disk().durableIndex();
    if (before >= durable) {
      return raft.unwrittenAfter(before);
    }
    List<Entry> loaded = raft.load(before, durable, range -> raft.stored().loadToSend(id, range));
    if (before + loaded.size() < durable) {
      return loaded;
    }
    List<Entry> all = Stream.concat(loaded.stream(), raft.unwritten().stream()).toList();
    long bytes = all.stream().mapToLong(entry -> entry.content().sizeBytes()).sum();
    return bytes <= MIXED_APPEND_BYTES ? all : loaded;
  }

  private void confirmReads(RaftProtocol raft) {
    if (!isReady(raft) || !reads.isWaiting()) {
      return;
    }
    if (!reads.isRoundOpen()) {
      PendingReads round = reads.begin(raft.self());
      // Ties follow the order of the owners, which lists the preferred leader's region first.
      raft.members().owners().stream()
          .filter(id -> peers.containsKey(id) && !raft.isUnreachable(id))
          .sorted(
              Comparator.<NodeId>comparingInt(id -> progress(id).misses())
                  .thenComparing(raft::isPassedOver))
          .limit(raft.members().owners().size() / 2)
          .forEach(id -> raft.send(id, new Confirm(round.round())));
      with(raft, round);
      if (raft.members().hasMajority(round.confirmed())) {
        now(raft).confirmReads(raft);
      }
    } else if (raft.members().hasMajority(reads.confirmed())) {
      raft.notifyShell(new Effects.ReadConfirmed(reads.round()));
      with(raft, reads.end());
      now(raft).confirmReads(raft);
    }
  }

  /** Transfers leadership to a more preferred owner, if one is reachable and fully caught up. */
  private void handOver(RaftProtocol raft) {
    if (!isIdle(raft)) {
      return;
    }
    for (NodeId owner : preferredOwners(raft)) {
      FollowerProgress peer = progress(owner);
      boolean hasAll = peer.matchIndex() == raft.log().lastIndex() && peer.misses() == 0;
      if (hasAll && !peer.wasOffered() && raft.maySucceed(owner)) {
        offer(raft, owner);
        // An entry that is proposed before the owner's request for votes arrives would defeat it.
        raft.wakeIn(RaftProtocol.RESPONSE_TIMEOUT_MILLIS);
        return;
      }
    }
    // A leader that no longer owns the range repeats the transfer, because messages may be lost.
    if (!raft.members().owners().contains(raft.self())) {
      transferLeadership(raft);
    }
  }

  private void offer(RaftProtocol raft, NodeId id) {
    raft.send(id, Signal.TAKE_OVER);
    with(raft, id, progress(id).offered(true));
    now(raft).with(raft, announced, id);
  }

  /**
   * Starts a leadership transfer to the most up-to-date follower that has not been tried yet. If
   * that follower declines, later calls try the other followers. A follower that lacks a committed
   * entry would depose this leader and then lose the election.
   */
  void transferLeadership(RaftProtocol raft) {
    List<NodeId> reachable =
        raft.members().owners().stream()
            .filter(peers::containsKey)
            .filter(id -> !raft.isUnreachable(id) && !progress(id).isInstallingSnapshot())
            .filter(id -> progress(id).matchIndex() >= raft.commitIndex())
            .toList();
    if (reachable.stream().allMatch(id -> progress(id).wasOffered())) {
      reachable.forEach(id -> now(raft).with(raft, id, progress(id).offered(false)));
    }
    Leader now = now(raft);
    reachable.stream()
        .filter(id -> !now.progress(id).wasOffered())
        .max(
            Comparator.<NodeId>comparingLong(id -> progress(id).matchIndex())
                .thenComparing(raft::maySucceed))
        .ifPresent(id -> now.offer(raft, id));
  }

  private boolean awaits(RaftProtocol raft, NodeId id) {
    return !raft.isUnreachable(id) && (!progress(id).isReady() || reads.lacks(id));
  }

  private boolean isAwaiting(RaftProtocol raft) {
    boolean isAwaiting = transferTarget != null;
    for (NodeId id : peers.keySet()) {
      isAwaiting |= awaits(raft, id);
    }
    return isAwaiting;
  }

  private void setTimer(RaftProtocol raft) {
    boolean isAwaiting = isAwaiting(raft);
    if (!isAwaiting && !announced.isOutdated(raft)) {
      raft.cancelTimer();
    } else if (raft.wakeAt() == RaftProtocol.NEVER) {
      raft.wakeIn(isAwaiting ? RETRY_MILLIS : COMMIT_NOTICE_MILLIS);
    }
  }

  @Override
  public void onTimeout(RaftProtocol raft) {
    if (announced.isOutdated(raft)) {
      Committed committed = new Committed(raft.applied(), raft.minMatchIndex());
      peers.keySet().stream()
          .filter(id -> !raft.isUnreachable(id))
          .forEach(id -> raft.send(id, committed));
    }
    with(raft, Notice.of(raft), null);
    for (NodeId id : peers.keySet()) {
      if (awaits(raft, id)) {
        now(raft).missed(raft, id);
      }
    }
    now(raft).stepDownIfAlone(raft);
  }

  private void missed(RaftProtocol raft, NodeId id) {
    FollowerProgress peer = progress(id).missed(isIdle(raft) && id.equals(awaitedSuccessor(raft)));
    with(raft, id, peer);
    if (reads.lacks(id)) {
      raft.send(id, new Confirm(reads.round()));
    }
    if (!peer.isReady() && peer.isProbeDue()) {
      now(raft).probe(raft, id);
    }
  }

  private void stepDownIfAlone(RaftProtocol raft) {
    List<NodeId> reachable =
        raft.members().owners().stream()
            .filter(id -> !raft.isUnreachable(id))
            .filter(id -> id.equals(raft.self()) || !progress(id).isSilent())
            .toList();
    if (!raft.members().hasMajority(reachable)) {
      Election.begin(raft);
    }
  }

  @Override
  public void reachable(RaftProtocol raft, NodeId peer, boolean isReachable) {
    if (isReachable && peers.containsKey(peer)) {
      with(raft, peer, progress(peer).offered(false));
      now(raft).probe(raft, peer);
    } else {
      stepDownIfAlone(raft);
    }
  }

  /**
   * Reports the pending proposal as uncertain and the pending reads as rejected. Called when this
   * leader steps down.
   */
  void end(RaftProtocol raft) {
    Position last = raft.log().last();
    if (last.index() > Math.max(first, raft.lastApplied())) {
      raft.notifyShell(new Effects.ProposalUncertain(last));
    }
    if (reads.isWaiting()) {
      raft.notifyShell(new Effects.ReadRejected(reads.asked()));
    }
  }
}
