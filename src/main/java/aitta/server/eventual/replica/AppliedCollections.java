package aitta.server.eventual.replica;

import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.eventual.replica.table.ChangeIndex;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.eventual.replica.table.TombstoneCollection;
import aitta.server.persistence.state.table.RowChange;
import java.util.List;

/**
 * Rounds of tombstone garbage collection that a replica has applied, and its vote for the next one.
 * The owners of a range number these collections and apply them in order. If A and B have applied
 * number 7, and C only 5, then C may still have values whose tombstones are gone everywhere else: C
 * is outdated, and is rebuilt. Used by one thread.
 */
final class AppliedCollections {
  /** Outcome of an {@link RangeMessage.ApplyCollection}. */
  enum Outcome {
    /** Was applied before. */
    ALREADY_APPLIED,
    /** Is applied in memory, and on disk with the next event. */
    APPLIED,
    /** Was refused, as this replica has missed an earlier collection or writes. */
    MISSED_EARLIER
  }

  private final int range;
  private final ReplicaSetup shared;
  private final ReplicaState state;
  private final RangeAnswers answers;
  private final ChangeIndex changes;
  private long number;
  private byte[] last; // encoded, as decoded keys take five times as much
  private long outdatedBy; // number of a collection that shows that this replica missed one

  /**
   * @param number number of the last applied collection
   * @param row row of that collection; null for none
   */
  AppliedCollections(
      int range,
      ReplicaSetup shared,
      ReplicaState state,
      RangeAnswers answers,
      ChangeIndex changes,
      long number,
      byte[] row) {
    this.range = range;
    this.shared = shared;
    this.state = state;
    this.answers = answers;
    this.changes = changes;
    this.number = number;
    this.last = row;
  }

  long number() {
    return number;
  }

  /** Returns the number of a collection by which this replica is outdated; 0 for none. */
  long outdatedBy() {
    return outdatedBy;
  }

  /**
   * Marks this replica as outdated if another one is more than one collection ahead. The last
   * collection alone can still be fetched.
   */
  void compared(long theirs) {
    outdatedBy = theirs > number + 1 ? theirs : 0;
  }

  RangeMessage.LastCollection last(long question) {
    TombstoneCollection collection = TombstoneCollection.decode(last);
    return new RangeMessage.LastCollection(
        question, collection.number(), collection.proposal(), collection.keys());
  }

  /** Refuses a request of a replica that has applied more or fewer collections. */
  PeerMessage.Refused otherCollections(long question) {
    return new PeerMessage.Refused(
        question,
        Reason.OTHER_COLLECTIONS,
        "range " + range + " has applied tombstone collection " + number + " last");
  }

  /**
   * Approves the keys that may be deleted. Only for a caught-up replica that may answer under its
   * replica set.
   */
  PeerMessage.Reply approve(RangeMessage.ApproveCollection approve) {
    return approve.number() == number + 1
        ? answers.approve(approve, deadBefore(), key -> state.pending(key) != null)
        : otherCollections(approve.id());
  }

  Outcome apply(NodeId from, RangeMessage.ApplyCollection apply) {
    if (apply.number() <= number) {
      return Outcome.ALREADY_APPLIED;
    }
    List<DeadKey> gone = answers.toCollect(apply);
    if (apply.number() > number + 1 || gone == null) {
      outdatedBy =
          from.equals(shared.self()) ? 0 : apply.number(); // the sender replaces its own replica
      return Outcome.MISSED_EARLIER;
    }
    for (DeadKey dead : gone) {
      Siblings held = answers.newest().apply(dead.key());
      if (held.isEmpty()) {
        changes.missedDeletes();
      } else {
        state.collect(dead.key(), held);
      }
    }
    number = apply.number();
    last = new TombstoneCollection(apply.number(), apply.proposal(), apply.keys()).encode();
    state.alsoWrite(new RowChange(RowNames.COLLECTION, last));
    return Outcome.APPLIED;
  }

  /**
   * Counts all collections up to {@code theirs} as applied, if the replica has only writes from
   * after its creation. Data from another replica or a damaged table may have been deleted and
   * collected since.
   *
   * @return false if the replica has older data
   */
  boolean adopt(long theirs, RecoveryTracker tracker) {
    outdatedBy = 0;
    if (tracker.hasOnlyNewWrites()) {
      number = Math.max(number, theirs);
      changes.missedDeletes();
      tracker.recordOnlyNewWrites();
    }
    return tracker.hasOnlyNewWrites();
  }

  /** Lists keys that have been dead for the grace period; see {@link RangeAnswers#deadKeys}. */
  List<DeadKey> deadKeys(int max) {
    return answers.deadKeys(deadBefore(), max);
  }

  private long deadBefore() {
    return shared.clock().millis() - shared.grace().toMillis();
  }
}
