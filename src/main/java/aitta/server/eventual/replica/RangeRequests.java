package aitta.server.eventual.replica;

import aitta.core.feed.Place;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.table.ChangeIndex;
import aitta.server.persistence.state.table.RowChange;
import java.util.function.Consumer;

/**
 * Carries out requests about the whole range that change the replica: exchanges with other owners,
 * and tombstone collections. Used by the replica's thread.
 */
record RangeRequests(
    ReplicaEpoch epoch,
    RecoveryTracker tracker,
    MetadataWriter metadata,
    AppliedCollections collections,
    KeyWrites writes,
    RangeAnswers answers,
    ChangeIndex changes,
    EventWriter events) {

  /** Returns the status of the replica, with this incarnation. */
  ReplicaStatus status(long incarnation) {
    return new ReplicaStatus(
        incarnation,
        events.pending().seqNr(),
        collections.number(),
        tracker.isCaughtUp(),
        epoch.replicaSet().epoch(),
        epoch.state());
  }

  void answer(NodeId from, RangeMessage.OfRange question, Consumer<PeerMessage.Reply> reply) {
    if (question instanceof RangeMessage.Compare compare) {
      learn(from, compare.mine());
      collections.compared(compare.mine().collections());
      compare(compare, reply);
    } else if (question instanceof RangeMessage.StoreSiblings store) {
      learn(from, store.mine());
      storeSiblings(from, store, reply);
    } else if (question instanceof RangeMessage.FetchCollection fetch) {
      reply.accept(collections.last(fetch.id()));
    } else if (question instanceof RangeMessage.ApproveCollection approve) {
      reply.accept(approve(approve));
    } else if (question instanceof RangeMessage.ApplyCollection apply) {
      applyCollection(from, apply, reply);
    } else {
      reply.accept(answers.answer(question));
    }
  }

  private void learn(NodeId from, ReplicaStatus other) {
    metadata.record(from, other.incarnation(), other.seqNr());
    RowChange accepted =
        tracker.isCaughtUp() ? null : epoch.adopt(other.epoch(), other.acceptorState());
    if (accepted != null) {
      events.state().alsoWrite(accepted);
    }
    events.next();
  }

  private void compare(RangeMessage.Compare compare, Consumer<PeerMessage.Reply> reply) {
    RangeMessage.Compared compared =
        answers.compare(
            compare,
            status(tracker.incarnationForPeers()),
            events.state().statistics().keys(),
            changes.end());
    if (collections.outdatedBy() > 0) {
      reply.accept(compared); // this table is about to be replaced
      return;
    }
    // The reported data must be on disk, as others may drop hints because of this reply. So must
    // the other replica's incarnation, before that replica counts.
    events
        .pending()
        .waitForMetadata(
            new PendingAcknowledgements.Waiter(
                compare.id(),
                stored -> reply.accept(stored instanceof PeerMessage.Stored ? compared : stored)));
    boolean isSame =
        compared.branches().length == 0 && compare.mine().collections() == collections.number();
    Place own = isSame ? changes.end() : compare.had();
    if (changes.matched(compare.at(), own, compare.mine().caughtUp())) {
      events.state().alsoWriteEvent(); // for which nobody has to wait
      events.next();
    }
  }

  private void storeSiblings(
      NodeId from, RangeMessage.StoreSiblings store, Consumer<PeerMessage.Reply> reply) {
    if (!from.equals(epoch.self()) && store.mine().collections() != collections.number()) {
      reply.accept(collections.otherCollections(store.id())); // may bring back collected keys
      return;
    }
    if (store.siblings().isEmpty()) {
      events.pending().waitForThisBatch(new PendingAcknowledgements.Waiter(store.id(), reply));
      return;
    }
    tracker.beforeRepair();
    Consumer<PeerMessage.Reply> all = PendingAcknowledgements.last(store.siblings().size(), reply);
    for (RangeMessage.KeySiblings one : store.siblings()) {
      writes.join(one.key(), one.siblings(), store.id(), all);
    }
    events.next();
  }

  private PeerMessage.Reply approve(RangeMessage.ApproveCollection approve) {
    if (!tracker.isCaughtUp()) {
      return epoch.notCaughtUp(approve.id(), "caught up");
    }
    // A pending replica may have its data already, and is not asked.
    PeerMessage.Reply refusal = epoch.refusal(approve.id(), epoch.replicaSet().epoch());
    if (refusal != null) {
      return refusal;
    }
    return collections.approve(approve);
  }

  private void applyCollection(
      NodeId from, RangeMessage.ApplyCollection apply, Consumer<PeerMessage.Reply> reply) {
    switch (collections.apply(from, apply)) {
      case ALREADY_APPLIED ->
          events.pending().waitForThisBatch(new PendingAcknowledgements.Waiter(apply.id(), reply));
      case MISSED_EARLIER -> reply.accept(collections.otherCollections(apply.id()));
      case APPLIED -> {
        events.pending().waitForNextBatch(new PendingAcknowledgements.Waiter(apply.id(), reply));
        events.next();
      }
    }
  }
}
