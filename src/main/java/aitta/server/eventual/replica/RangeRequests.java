package aitta.server.eventual.replica;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.RangeReplica.RangeRequest;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.ReplicaTable;
import aitta.server.eventual.replica.table.TombstoneCollection;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests about a whole range for a {@link RangeReplica}: anti-entropy, tombstone
 * garbage collection and change feeds. Not thread-safe.
 *
 * <p>The owners of a range number their rounds of garbage collection and apply them in order. If A
 * and B have applied round 7, and C only round 5, then C may still have values whose tombstones are
 * gone everywhere else. C first applies rounds 6 and 7, which A and B keep for a while. If they no
 * longer have them, or if C lacks one of their tombstones, C is outdated and its table is replaced.
 */
final class RangeRequests {
  /** A node serves no larger pieces than it would fetch, even to a node with a larger heap. */
  private static final int PIECES_PER_ACCOUNT = 16;

  private final ReplicaSetup setup;
  private final ReplicaTable table;
  private final PendingBatch pending;
  private final ReplicaEpoch epoch;
  private final RecoveryTracker tracker;
  private final ChangeFeed feed;
  private final ActorRef<RangeReplica.Report> parent;
  private final RangeReads reads;
  private final MisdatedTombstones misdated;
  private final KeptRounds kept;
  private long collections;
  private long skippedCollections;
  private boolean hasRefusedCollection; // Whether the next round has proved inapplicable.

  /**
   * Creates the handler for a replica that has just replayed its journal.
   *
   * @param collections the number of the last round of tombstone garbage collection that the
   *     replica has applied
   * @param keptFrom see {@link KeptRounds#oldest}
   */
  RangeRequests(
      ReplicaSetup setup,
      ReplicaTable table,
      PendingBatch pending,
      ReplicaEpoch epoch,
      RecoveryTracker tracker,
      ChangeFeed feed,
      long collections,
      long keptFrom,
      ActorRef<RangeReplica.Report> parent) {
    this.setup = setup;
    this.table = table;
    this.pending = pending;
    this.epoch = epoch;
    this.tracker = tracker;
    this.feed = feed;
    this.parent = parent;
    this.reads = new RangeReads(table.id(), setup.store(), table.tree());
    this.misdated = new MisdatedTombstones(reads, setup.clock(), setup.retention().grace());
    this.kept = new KeptRounds(setup.retention(), keptFrom, collections, setup.clock().nanos());
    this.collections = collections;
    this.skippedCollections = collections;
  }

  /**
   * Returns the status of the sender's replica, or null if this type of request does not carry it.
   */
  static @Nullable ReplicaStatus senderStatus(RangeMessage.RangeMaintenanceRequest request) {
    if (request instanceof RangeMessage.Compare compare) {
      return compare.mine();
    }
    return request instanceof RangeMessage.StoreSiblings store ? store.mine() : null;
  }

  /** Returns the status of this replica, in which it reports the given incarnation. */
  ReplicaStatus status(long incarnation) {
    return new ReplicaStatus(
        incarnation,
        table.seqNr(),
        collections,
        tracker.isCaughtUp(),
        epoch.replicaSet().epoch(),
        epoch.acceptor().state(),
        kept.oldest(),
        tracker.lostRows().spans(),
        tracker.outdated().areNeeded());
  }

  void handle(RangeRequest command, RangeStatistics statistics) {
    RangeMessage.RangeMaintenanceRequest request = command.request();
    ActorRef<PeerResponse> replyTo = command.replyTo();
    if (request instanceof RangeMessage.Compare compare) {
      compare(compare, statistics, replyTo);
    } else if (request instanceof RangeMessage.StoreSiblings store) {
      storeSiblings(store, replyTo);
    } else if (request instanceof RangeMessage.FetchPiece fetch) {
      long ownLimit = setup.disk().budget().account().capacity() / PIECES_PER_ACCOUNT;
      replyTo.tell(
          reads.piece(fetch, collections, Math.min(ownLimit, RangeMessage.MAX_PIECE_BYTES)));
    } else if (request instanceof RangeMessage.ApproveCollection approve) {
      respondAfterCollection(approve(approve), replyTo);
    } else if (request instanceof RangeMessage.ApplyCollection apply) {
      applyCollection(command.from(), apply, replyTo);
    } else if (request instanceof RangeMessage.FetchCollection fetch) {
      TombstoneCollection last = table.collectionOrLast(fetch.number());
      replyTo.tell(
          new RangeMessage.LastCollection(fetch.id(), last.number(), last.proposal(), last.keys()));
    } else if (request instanceof RangeMessage.FetchChanges fetch) {
      replyTo.tell(feed.changes(fetch, tracker.isCaughtUp()));
    } else {
      replyTo.tell(reads.respond(request));
    }
  }

  // Anti-entropy

  private void compare(
      RangeMessage.Compare compare, RangeStatistics statistics, ActorRef<PeerResponse> replyTo) {
    if (compare.mine().isCatchingUp() && isFormerOwner() && pending.hasVersions()) {
      // A new owner may rely on its predecessor alone, but the Merkle tree omits the batch, which
      // can still hold a write of the old epoch.
      replyTo.tell(compare.refusal(Reason.OVERLOADED, "the replica is storing its last writes"));
      return;
    }
    adoptVotes(compare.mine());
    ReplicaStatus status = status(tracker.incarnationForPeers());
    RangeMessage.Compared compared = reads.compare(compare, status, statistics.keys(), feed.end());
    long theirs = compare.mine().collections();
    if (!compare.mine().hasRoundsAfter(collections)) {
      if (tracker.hasOnlyNewWrites() || !compare.mine().isCatchingUp()) {
        missedCollections(theirs);
      }
      replyTo.tell(compared);
      return;
    }
    boolean isSame = compared.branches().length == 0 && theirs == collections;
    feed.matched(compare.at(), isSame ? feed.end() : compare.had(), compare.mine().caughtUp());
    // The response may let the peer count as caught up, so send it only once this replica has
    // persisted the peer's incarnation.
    pending.respondWhenDurable(compared, replyTo::tell);
  }

  private boolean isFormerOwner() {
    return epoch.replicaSet().before().contains(setup.self())
        && !epoch.replicaSet().isOwner(setup.self());
  }

  /**
   * Copies another owner's Paxos acceptor state if this replica is not caught up and may therefore
   * have lost its own votes.
   */
  private void adoptVotes(ReplicaStatus other) {
    if (!tracker.isCaughtUp() && epoch.adopt(other.epoch(), other.acceptorState())) {
      pending.putAcceptor(epoch.acceptor());
    }
  }

  private void storeSiblings(RangeMessage.StoreSiblings store, ActorRef<PeerResponse> replyTo) {
    adoptVotes(store.mine());
    if (store.mine().collections() != collections) {
      // Merging these siblings could resurrect garbage-collected keys.
      replyTo.tell(otherCollections(store.id()));
      return;
    }
    Key tooLarge = null;
    for (KeySiblings key : store.siblings()) {
      if (!repair(key.key(), key.siblings())) {
        tooLarge = key.key();
      }
    }
    if (tooLarge == null) {
      acknowledgeWhenDurable(store.id(), replyTo);
    } else {
      replyTo.tell(
          store.refusal(
              Reason.TOO_LARGE,
              "the merged siblings of " + tooLarge + " would exceed the size limit"));
    }
  }

  /** Merges siblings that may be old. Returns false if the result would exceed the size limit. */
  boolean repair(Key key, Siblings siblings) {
    tracker.beforeRepair();
    setup.clock().observe(siblings.highestTimestamp());
    return pending.merge(key, siblings, setup.limits()) != null;
  }

  private void acknowledgeWhenDurable(long id, ActorRef<PeerResponse> replyTo) {
    pending.respondWhenDurable(
        new EventualMessage.Stored(id, 0, tracker.isCaughtUp(), false, 0, 0), replyTo::tell);
  }

  // Tombstone garbage collection

  /**
   * Lists keys that were deleted or expired longer ago than the grace period; see {@link
   * RangeReads#deadKeys} and {@link MisdatedTombstones}.
   */
  RangeReads.DeadPage deadKeys(byte @Nullable [] from, int max) {
    RangeReads.DeadDates dates = deadDates();
    List<DeadKey> due = from == null ? misdated.next(dates, max) : List.of();
    return due.isEmpty()
        ? reads.deadKeys(from, dates.before(), max)
        : new RangeReads.DeadPage(due, null);
  }

  private RangeReads.DeadDates deadDates() {
    return new RangeReads.DeadDates(
        setup.clock().millis() - setup.retention().grace().toMillis(),
        setup.clock().horizonMillis());
  }

  private PeerResponse approve(RangeMessage.ApproveCollection approve) {
    if (!tracker.isCaughtUp()) {
      return epoch.notCaughtUp(approve.id(), "caught up");
    }
    // Refuse during a change of owners: the incoming owner may already have copied this replica's
    // data, but takes no part in the approval.
    PeerResponse refusal = epoch.refusal(approve.id(), epoch.replicaSet().epoch());
    if (refusal != null) {
      return refusal;
    }
    return approve.number() == collections + 1
        ? reads.approve(approve, deadDates(), pending::contains)
        : otherCollections(approve.id());
  }

  /**
   * Sends an approval once the previous round is on disk. A crash can then leave this replica at
   * most one round behind the other owners.
   */
  private void respondAfterCollection(PeerResponse approval, ActorRef<PeerResponse> replyTo) {
    if (pending.hasCollection()) {
      pending.respondWhenDurable(approval, replyTo::tell);
    } else {
      replyTo.tell(approval);
    }
  }

  private void applyCollection(
      NodeId from, RangeMessage.ApplyCollection apply, ActorRef<PeerResponse> replyTo) {
    if (apply.number() <= collections || apply.number() == collections + 1 && collect(apply)) {
      acknowledgeWhenDurable(apply.id(), replyTo);
      return;
    }
    hasRefusedCollection = true;
    replyTo.tell(otherCollections(apply.id()));
    // Rebuild the replica, unless the request came from this node. In that case, the sender
    // requests the rebuild itself.
    if (!from.equals(setup.self())) {
      missedCollections(apply.number());
    }
  }

  /**
   * Adds a round of tombstone garbage collection to the pending batch. Returns false, and changes
   * nothing, if this replica has missed a write to one of the keys to be removed.
   */
  private boolean collect(RangeMessage.ApplyCollection apply) {
    List<Key> deleted = new ArrayList<>();
    boolean lacksKeys = false;
    for (DeadKey dead : apply.keys()) {
      Siblings held = pending.newest(dead.key());
      if (table.lost() != null && ReplicaTable.lacksDelete(held, dead)) {
        // The damage has cost the delete. A rebuild could destroy the last copies of other keys.
        held = held.join(dead.digest().asTombstones(held.highestTimestamp()));
        pending.put(dead.key(), held);
      }
      if (held.isEmpty()) {
        lacksKeys = true;
      } else if (!held.digest().includes(dead.digest())) {
        return false;
      } else if (held.digest().equals(dead.digest())) {
        deleted.add(dead.key());
      }
    }
    if (lacksKeys) {
      feed.missedDeletes();
    }
    collections = apply.number();
    kept.applied(collections);
    hasRefusedCollection = false;
    pending.collect(new TombstoneCollection(collections, apply.proposal(), apply.keys()), deleted);
    return true;
  }

  /**
   * Handles an exchange's finding that this replica is outdated. Rounds can follow each other
   * within milliseconds, so the finding may rest on an old status of this replica. For example, an
   * exchange reads round 5 here and then round 7 on the peer, by which time this replica has
   * applied round 6 or 7 too.
   */
  void rebuildIfOutdated(long theirs) {
    if (theirs > collections + 1 || hasRefusedCollection) {
      missedCollections(theirs);
    }
  }

  /**
   * Handles the discovery that this replica has missed rounds of tombstone garbage collection, up
   * to round {@code theirs}. A replica that holds only writes made after its creation skips those
   * rounds. Any other replica is reported as outdated, and is then rebuilt.
   */
  private void missedCollections(long theirs) {
    if (tracker.hasOnlyNewWrites()) {
      hasRefusedCollection = false;
      collections = Math.max(collections, theirs);
      skippedCollections = Math.max(skippedCollections, theirs);
      kept.dropUpTo(theirs);
      feed.missedDeletes();
      pending.markChanged();
    } else {
      parent.tell(new RangeReplica.Outdated(theirs));
    }
  }

  /**
   * Returns the number of the last round of tombstone garbage collection that this replica skipped
   * and treats as applied.
   */
  long skippedCollections() {
    return skippedCollections;
  }

  /** See {@link KeptRounds#oldest}. */
  long keptFrom() {
    return kept.oldest();
  }

  void dropExpiredRounds() {
    if (kept.dropExpired(table.id().range(), collections, setup.clock().nanos())) {
      pending.markChanged();
    }
  }

  private PeerResponse otherCollections(long id) {
    String detail =
        "the replicas of range "
            + table.id().range()
            + " have applied different rounds of tombstone garbage collection; this replica's last round is ";
    return new PeerMessage.Refused(id, Reason.OTHER_COLLECTIONS, detail + collections);
  }
}
