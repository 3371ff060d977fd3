package aitta.server.eventual.replica;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.table.BucketIndex;
import aitta.server.eventual.replica.table.ChangeIndex;
import aitta.server.eventual.replica.table.KeyIndex;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.eventual.replica.table.ReplicaMetadata;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.eventual.replica.table.StoredSiblings;
import aitta.server.persistence.RowsChanged;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * State of a running replica, from one start of its log to the next. Answers requests and prepares
 * events. Used by the replica's thread, which may wait for the disk.
 */
final class OpenReplica {
  private final int range;
  private final TableId table;
  private final ReplicaSetup shared;
  private final ReplicaState state;
  private final PendingAcknowledgements pending;
  private final ReplicaSiblings siblings;
  private final KeyWrites writes;
  private final LargeRows large = new LargeRows();
  private final RecoveryTracker tracker;
  private final AppliedCollections collections;
  private final ReplicaEpoch epoch;
  private final MetadataWriter metadata;
  private final EventWriter events;
  private final RangeRequests ofRange;
  private final ChangeAnswers feed;

  /**
   * @param ready mark of the table after replay
   * @param origin origin of the table, if it has no event yet
   * @param replicaSet newest replica set that this node knows
   * @param log writes the next event, once the last one is written
   */
  OpenReplica(
      TableId table,
      ReplicaSetup shared,
      TableMark ready,
      ReplicaTables.Origin origin,
      ReplicaSet replicaSet,
      Consumer<Supplier<RowsChanged>> log) {
    this.range = table.range();
    this.table = table;
    this.shared = shared;
    ReplicaMetadata saved = ReplicaMetadata.decode(ready.note());
    boolean isNew = saved.incarnation() == 0;
    this.epoch =
        new ReplicaEpoch(shared.self(), shared.store().get(table, RowNames.ACCEPTOR), replicaSet);
    this.state =
        new ReplicaState(Dot.drawWriter(shared.random()), saved.statistics(), shared.limits());
    this.tracker =
        new RecoveryTracker(table, shared, state, saved, ready.seqNr(), origin, epoch.replicaSet());
    this.siblings =
        new ReplicaSiblings(
            table, shared.store(), state, shared.published().cache().ofReplica(range));
    KeyIndex keyIndex = new KeyIndex(shared.ranges());
    this.pending =
        new PendingAcknowledgements(range, state, tracker::incarnationForPeers, ready.seqNr());
    this.writes = new KeyWrites(range, shared, state, siblings, pending, this::isCaughtUp);
    byte[] places = shared.store().get(table, RowNames.PLACES);
    long start = shared.starts().next(range);
    ChangeIndex changes = new ChangeIndex(siblings, start, places, ready.seqNr());
    if (isNew && origin.fresh()) {
      changes.beganWithRange();
    } else if (isNew && origin.collections() > 0) {
      changes.missedDeletes();
    } else if (!isNew && shared.directory().isCopied().getAsBoolean()) {
      changes.missedDeletes(); // the copy may be older than what readers have received
    }
    RangeAnswers answers = new RangeAnswers(table, shared.store(), keyIndex, siblings::newest);
    this.collections =
        new AppliedCollections(
            range,
            shared,
            state,
            answers,
            changes,
            isNew ? origin.collections() : saved.collections(),
            shared.store().get(table, RowNames.COLLECTION));
    this.metadata = new MetadataWriter(range, shared, state, tracker, collections, saved);
    BucketIndex buckets = new BucketIndex(table, shared.store(), shared.ranges());
    EventWriter.Indexes indexes = new EventWriter.Indexes(keyIndex, buckets, changes);
    this.events = new EventWriter(state, indexes, pending, metadata, shared.disk().budget(), log);
    this.ofRange =
        new RangeRequests(epoch, tracker, metadata, collections, writes, answers, changes, events);
    this.feed = new ChangeAnswers(table, shared.store(), shared.clock(), siblings, changes);
    if (!isNew) { // a new replica is published with its first event
      flushIfNew(ready.seqNr());
      keyIndex.read(table, shared.store());
      publish();
    }
    saveIncarnations();
  }

  long incarnation() {
    return tracker.incarnation();
  }

  ReplicaStatus status() {
    return ofRange.status(tracker.incarnation());
  }

  /** See {@link AppliedCollections#outdatedBy}. */
  long outdatedBy() {
    return collections.outdatedBy();
  }

  /** See {@link AppliedCollections#adopt}. */
  boolean adoptCollections(long number) {
    boolean adopted = collections.adopt(number, tracker);
    events.next();
    return adopted;
  }

  /** Whether the replica is caught up: then earlier tables are no longer needed. */
  boolean isCaughtUp() {
    return tracker.isCaughtUp();
  }

  private void forgetSentWhereCaughtUp() {
    if (isCaughtUp()) {
      writes.forgetSent();
    }
  }

  void judge(RangeReplica.Verdict verdict) {
    tracker.judge(verdict);
    forgetSentWhereCaughtUp();
    publish();
    events.next();
  }

  // Owners

  /** Takes a replica set that was decided or forced. */
  void learn(ReplicaSet replicaSet) {
    ReplicaSet before = epoch.replicaSet();
    if (epoch.learn(replicaSet)) {
      ReplicaSet next = epoch.replicaSet();
      tracker.learn(
          next, next.mayBeForcedAfter(before) || shared.ownership().isForced().test(next));
      publish();
      events.next();
    }
  }

  /**
   * Votes about the next replica set. Replies once the vote and all writes from before it are on
   * disk.
   */
  void vote(OwnerMessage.OfOwners question, Consumer<PeerMessage.Reply> reply) {
    ReplicaEpoch.Vote vote =
        epoch.vote(question, isCaughtUp() && shared.ownership().mayVote().test(range));
    PeerMessage.Reply voted = new OwnerMessage.Voted(question.id(), vote.reply());
    if (vote.change() == null) {
      reply.accept(voted);
      return;
    }
    publish();
    state.alsoWriteOnceDrained(vote.change());
    pending.waitForVote(
        new PendingAcknowledgements.Waiter(
            question.id(),
            stored -> reply.accept(stored instanceof PeerMessage.Stored ? voted : stored)));
    events.next();
  }

  // Keys

  void answer(NodeId from, PeerMessage.OfReplica question, Consumer<PeerMessage.Reply> reply) {
    PeerMessage.Reply refusal = epoch.refusal(question.id(), question.epoch());
    if (refusal != null) {
      reply.accept(refusal);
    } else if (question instanceof PeerMessage.Fetch fetch) {
      reply.accept(read(fetch));
    } else if (question instanceof PeerMessage.FetchContext fetch) {
      reply.accept(fetch.answer(siblings.stored(fetch.key()), isCaughtUp()));
    } else if (question instanceof PeerMessage.Store store) {
      metadata.record(from, store.incarnation(), store.seqNr());
      writes.join(store.key(), store.siblings(), store.id(), reply);
      events.next();
    }
  }

  private PeerMessage.Reply read(PeerMessage.Fetch fetch) {
    if (large.isTooLargeFor(fetch)) {
      return new PeerMessage.Refused(
          fetch.id(), Reason.TOO_LARGE, "the siblings of " + fetch.key());
    }
    Siblings stored = siblings.stored(fetch.key());
    large.read(fetch.key(), stored);
    return fetch.answer(stored, isCaughtUp());
  }

  void assign(RangeReplica.AssignVersion message) {
    PeerMessage.Reply refusal = epoch.refusal(0, message.epoch());
    if (refusal != null) {
      message.waiting().refuse(reasonOf(refusal), refusal.toString());
      return;
    }
    writes.assign(message);
    events.next();
  }

  private static Reason reasonOf(PeerMessage.Reply refusal) {
    return refusal instanceof PeerMessage.Refused refused ? refused.reason() : Reason.NOT_OWNER;
  }

  // The whole range

  void answer(NodeId from, RangeMessage.OfRange question, Consumer<PeerMessage.Reply> reply) {
    if (question instanceof RangeMessage.FetchChanges fetch) {
      reply.accept(changes(fetch));
    } else {
      ofRange.answer(from, question, reply);
    }
  }

  /** Answers a reader of changes, once the replica is known to lack none of them. */
  private PeerMessage.Reply changes(RangeMessage.FetchChanges fetch) {
    // This check comes first: after any other refusal, the feed continues at another owner.
    if (fetch.after().isFrom(shared.self()) && feed.index().isRolledBack(fetch.after())) {
      return new PeerMessage.Refused(
          fetch.id(), Reason.ROLLED_BACK, "range " + range + " is older than the cursor");
    }
    PeerMessage.Reply refusal = epoch.refusal(fetch.id(), fetch.epoch());
    if (refusal != null) {
      return refusal;
    }
    boolean isAlone = epoch.replicaSet().owners().equals(List.of(shared.self()));
    if (isCaughtUp() && feed.index().isReady(isAlone)) {
      return feed.to(fetch);
    }
    if (isAlone) {
      state.alsoWriteEvent(); // which records that the log has started
      events.next();
    } else if (feed.index().isToBeCompared(shared.clock().nanos())) {
      shared.ownership().compare().accept(range);
    }
    return epoch.notCaughtUp(fetch.id(), "been compared with another one since it was started");
  }

  /** Lists keys that have been dead for the grace period. */
  List<DeadKey> deadKeys(int max) {
    return collections.deadKeys(max);
  }

  /** Joins siblings that were readable in a damaged table. */
  void salvage(List<RangeMessage.KeySiblings> read) {
    for (RangeMessage.KeySiblings one : read) {
      state.join(one.key(), siblings.newest(one.key()), one.siblings());
    }
    events.next();
  }

  // Writing

  /** See {@link MetadataWriter#saveIncarnations}. */
  void saveIncarnations() {
    metadata.saveIncarnations();
    events.next();
  }

  /** See {@link EventWriter#hold}. */
  void holdEvents() {
    events.hold();
  }

  void releaseEvents() {
    events.release();
  }

  void written(long seqNr) {
    flushIfNew(seqNr);
    Map<Key, StoredSiblings> written = events.written();
    siblings.written(written);
    written.keySet().forEach(key -> shared.published().signals().changed(range, key));
    forgetSentWhereCaughtUp();
    pending.reached(seqNr);
    publish();
    pending.acknowledgeWritten();
    events.next();
  }

  /**
   * Puts a new table on disk with its first event, written or replayed. Else a restart would not
   * find it, and use an older table or an empty one.
   */
  private void flushIfNew(long seqNr) {
    if (seqNr == 1 && tracker.recovery() == RecoveryState.CATCHING_UP) {
      shared.store().flush();
    }
  }

  private void publish() {
    ReplicaSet replicaSet = epoch.replicaSet();
    boolean answers = isCaughtUp() && !epoch.isSealed() && replicaSet.isOwner(shared.self());
    siblings.publish(answers ? replicaSet.epoch() : 0);
    shared
        .published()
        .statistics()
        .put(
            range,
            new ReplicaStatistics.ReplicaSummary(
                table,
                state.statistics(),
                status(),
                tracker.recovery(),
                tracker.seqNrToVerify(),
                replicaSet,
                epoch.isSealed(),
                tracker.canVerifyPeer(),
                tracker.predecessor()));
  }

  /** Fails all waiting requests, as the log has failed or the table is replaced. */
  void close(String why) {
    siblings.publish(0);
    events.close();
    shared.published().statistics().restarting(range);
    pending.fail(why);
  }
}
