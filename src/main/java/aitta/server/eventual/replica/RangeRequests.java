package aitta.server.eventual.replica;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.PeerMessage.Reply;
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
 * collection and change feeds. Only that actor uses this object.
 *
 * <p>The owners of a range number their tombstone collections and apply them in order. If A and B
 * have applied number 7, and C only 5, then C may still have values whose tombstones are gone
 * everywhere else. C is outdated, and its table is replaced.
 */
final class RangeRequests {
  private final ReplicaSetup setup;
  private final ReplicaTable table;
  private final PendingBatch pending;
  private final ReplicaEpoch epoch;
  private final RecoveryTracker tracker;
  private final ChangeFeed feed;
  private final ActorRef<RangeReplica.Report> parent;
  private final RangeReads reads;
  private long collections;
  private long skippedCollections;

  /**
   * @param collections the number of the last tombstone collection that counts as applied
   */
  RangeRequests(
      ReplicaSetup setup,
      ReplicaTable table,
      PendingBatch pending,
      ReplicaEpoch epoch,
      RecoveryTracker tracker,
      ChangeFeed feed,
      long collections,
      ActorRef<RangeReplica.Report> parent) {
    this.setup = setup;
    this.table = table;
    this.pending = pending;
    this.epoch = epoch;
    this.tracker = tracker;
    this.feed = feed;
    this.parent = parent;
    this.reads = new RangeReads(table.id(), setup.store(), table.tree());
    this.collections = collections;
    this.skippedCollections = collections;
  }

  /** Returns what a request says about its sender's replica, or null if it says nothing. */
  static @Nullable ReplicaStatus senderStatus(RangeMessage.OfRange request) {
    if (request instanceof RangeMessage.Compare compare) {
      return compare.mine();
    }
    return request instanceof RangeMessage.StoreSiblings store ? store.mine() : null;
  }

  /** Returns the status of this replica under the given incarnation. */
  ReplicaStatus status(long incarnation) {
    return new ReplicaStatus(
        incarnation,
        table.seqNr(),
        collections,
        tracker.isCaughtUp(),
        epoch.replicaSet().epoch(),
        epoch.acceptor().state());
  }

  void handle(RangeRequest command, RangeStatistics statistics) {
    RangeMessage.OfRange request = command.request();
    ActorRef<Reply> replyTo = command.replyTo();
    if (request instanceof RangeMessage.Compare compare) {
      compare(compare, statistics, replyTo);
    } else if (request instanceof RangeMessage.StoreSiblings store) {
      storeSiblings(command.from(), store, replyTo);
    } else if (request instanceof RangeMessage.ApproveCollection approve) {
      replyTo.tell(approve(approve));
    } else if (request instanceof RangeMessage.ApplyCollection apply) {
      applyCollection(command.from(), apply, replyTo);
    } else if (request instanceof RangeMessage.FetchCollection fetch) {
      TombstoneCollection last = table.lastCollection();
      replyTo.tell(
          new RangeMessage.LastCollection(fetch.id(), last.number(), last.proposal(), last.keys()));
    } else if (request instanceof RangeMessage.FetchChanges fetch) {
      replyTo.tell(feed.changes(fetch, tracker.isCaughtUp()));
    } else {
      replyTo.tell(reads.answer(request));
    }
  }

  // Anti-entropy

  private void compare(
      RangeMessage.Compare compare, RangeStatistics statistics, ActorRef<Reply> replyTo) {
    adoptVotes(compare.mine());
    ReplicaStatus status = status(tracker.incarnationForPeers());
    RangeMessage.Compared compared = reads.compare(compare, status, statistics.keys(), feed.end());
    long theirs = compare.mine().collections();
    if (theirs > collections + 1) { // The last collection can still be fetched.
      missedCollections(theirs);
      replyTo.tell(compared);
      return;
    }
    boolean isSame = compared.branches().length == 0 && theirs == collections;
    feed.matched(compare.at(), isSame ? feed.end() : compare.had(), compare.mine().caughtUp());
    // The other replica must not count until its incarnation is durable here.
    pending.respondWhenDurable(compared, replyTo::tell);
  }

  /** A replica that is not caught up may have lost its votes, so it takes over those of others. */
  private void adoptVotes(ReplicaStatus other) {
    if (!tracker.isCaughtUp() && epoch.adopt(other.epoch(), other.acceptorState())) {
      pending.putAcceptor(epoch.acceptor());
    }
  }

  private void storeSiblings(
      NodeId from, RangeMessage.StoreSiblings store, ActorRef<Reply> replyTo) {
    adoptVotes(store.mine());
    if (!from.equals(setup.self()) && store.mine().collections() != collections) {
      replyTo.tell(otherCollections(store.id())); // The siblings could bring collected keys back.
      return;
    }
    if (!store.siblings().isEmpty()) {
      tracker.beforeRepair();
    }
    Key tooLarge = null;
    for (KeySiblings key : store.siblings()) {
      if (pending.merge(key.key(), key.siblings(), setup.limits()) == null) {
        tooLarge = key.key();
      } else {
        setup.clock().observe(key.siblings().highestTimestamp());
      }
    }
    if (tooLarge == null) {
      acknowledgeWhenDurable(store.id(), replyTo);
    } else {
      replyTo.tell(
          new PeerMessage.Refused(store.id(), Reason.TOO_LARGE, "the siblings of " + tooLarge));
    }
  }

  private void acknowledgeWhenDurable(long id, ActorRef<Reply> replyTo) {
    pending.respondWhenDurable(
        new PeerMessage.Stored(id, 0, tracker.isCaughtUp(), false, 0, 0), replyTo::tell);
  }

  // Tombstone collection

  /** Lists keys that have been dead for the grace period; see {@link RangeReads#deadKeys}. */
  List<DeadKey> deadKeys(int max) {
    return reads.deadKeys(deadBefore(), max);
  }

  private long deadBefore() {
    return setup.clock().millis() - setup.grace().toMillis();
  }

  private Reply approve(RangeMessage.ApproveCollection approve) {
    if (!tracker.isCaughtUp()) {
      return epoch.notCaughtUp(approve.id(), "caught up");
    }
    // A pending replica may already have this one's data, and takes no part in the approval.
    Reply refusal = epoch.refusal(approve.id(), epoch.replicaSet().epoch());
    if (refusal != null) {
      return refusal;
    }
    return approve.number() == collections + 1
        ? reads.approve(approve, deadBefore(), pending::contains)
        : otherCollections(approve.id());
  }

  private void applyCollection(
      NodeId from, RangeMessage.ApplyCollection apply, ActorRef<Reply> replyTo) {
    if (apply.number() <= collections || apply.number() == collections + 1 && collect(apply)) {
      acknowledgeWhenDurable(apply.id(), replyTo);
      return;
    }
    replyTo.tell(otherCollections(apply.id()));
    if (!from.equals(setup.self())) { // This node's collector requests the rebuild itself.
      missedCollections(apply.number());
    }
  }

  /** Returns false, and changes nothing, if the replica has missed a write to one of the keys. */
  private boolean collect(RangeMessage.ApplyCollection apply) {
    List<Key> deleted = new ArrayList<>();
    boolean lacksKeys = false;
    for (DeadKey dead : apply.keys()) {
      Siblings held = pending.newest(dead.key());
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
    pending.collect(new TombstoneCollection(collections, apply.proposal(), apply.keys()), deleted);
    return true;
  }

  /**
   * Handles the news that other owners have applied collections up to {@code theirs}. A replica
   * that has only writes from after its creation skips them. Any other replica is outdated.
   */
  void missedCollections(long theirs) {
    if (tracker.hasOnlyNewWrites()) {
      collections = Math.max(collections, theirs);
      skippedCollections = Math.max(skippedCollections, theirs);
      feed.missedDeletes();
      pending.markChanged();
    } else {
      parent.tell(new RangeReplica.Outdated(theirs));
    }
  }

  /** Returns the number up to which collections count as applied without an event of their own. */
  long skippedCollections() {
    return skippedCollections;
  }

  private Reply otherCollections(long id) {
    String detail = "range " + table.id().range() + " has applied tombstone collection ";
    return new PeerMessage.Refused(id, Reason.OTHER_COLLECTIONS, detail + collections + " last");
  }
}
