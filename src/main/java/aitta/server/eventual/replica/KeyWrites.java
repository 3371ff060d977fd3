package aitta.server.eventual.replica;

import aitta.core.model.Key;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.Dot;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.eventual.replica.RangeReplica.Mode;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Stores versions of single keys: those that other nodes send, and new ones that this replica
 * assigns. They wait in the {@link ReplicaState} for the next event. Used by the replica's thread.
 */
final class KeyWrites {
  private final int range;
  private final ReplicaSetup shared;
  private final ReplicaState state;
  private final ReplicaSiblings siblings;
  private final PendingAcknowledgements pending;
  private final BooleanSupplier isCaughtUp;
  private final SentSiblings sent = new SentSiblings(); // used until the replica has caught up

  KeyWrites(
      int range,
      ReplicaSetup shared,
      ReplicaState state,
      ReplicaSiblings siblings,
      PendingAcknowledgements pending,
      BooleanSupplier isCaughtUp) {
    this.range = range;
    this.shared = shared;
    this.state = state;
    this.siblings = siblings;
    this.pending = pending;
    this.isCaughtUp = isCaughtUp;
  }

  /** Forgets what was sent: once the replica has caught up, versions build on what is on disk. */
  void forgetSent() {
    sent.clear();
  }

  /**
   * Joins siblings that another node has sent.
   *
   * @param reply called once they are on disk, or with the reason why they will not be
   */
  void join(Key key, Siblings incoming, long id, Consumer<PeerMessage.Reply> reply) {
    Siblings current = siblings.newest(key);
    if (!shared.limits().canJoin(current, incoming)) {
      reply.accept(new PeerMessage.Refused(id, Reason.TOO_LARGE, "the siblings of " + key));
      return;
    }
    shared.clock().observe(incoming.highestTimestamp());
    Siblings joined = state.join(key, current, incoming);
    pending.waitFor(
        key,
        new PendingAcknowledgements.Waiter(
            id,
            joined.timestampToExceed(incoming),
            isCaughtUp.getAsBoolean(),
            joined.versions().size() > 1,
            reply));
  }

  /** Assigns the next version of a key, if its client still waits. */
  void assign(RangeReplica.AssignVersion message) {
    Request.Write write = message.write();
    WaitingWrite waiting = message.waiting();
    // The clocks are read before the client is checked. If the process pauses after that check, the
    // version is still older than whatever the client writes once it has given up.
    long above = Math.max(message.replaced().timestamp(), shared.clock().hybrid());
    long now = shared.clock().millis();
    if (!waiting.isWanted(shared.clock().nanos())) {
      waiting.refuse(Reason.LATE, "range " + range);
      return;
    }
    Siblings current = siblings.newest(write.key());
    Siblings base = isCaughtUp.getAsBoolean() ? current : sent.of(write.key());
    NextVersion outcome;
    boolean stores;
    if (message.mode() instanceof Mode.StorePrepared again
        && state.isStorable(current, again.version())) {
      outcome = state.prepareAgain(base, write, again.version());
      stores = true;
    } else {
      outcome = state.prepare(current, base, write, message.replaced(), above, now);
      stores = message.mode() == Mode.Store.INSTANCE;
    }
    if (outcome instanceof AssignedVersion assigned) {
      shared.clock().observe(assigned.timestamp());
      if (stores) {
        store(write.key(), current, assigned, waiting);
      }
    }
    waiting.assigned(outcome);
  }

  private void store(Key key, Siblings current, AssignedVersion assigned, WaitingWrite waiting) {
    state.store(key, current, assigned);
    if (!isCaughtUp.getAsBoolean() && !sent.keep(key, assigned.siblings())) {
      state.renewWriter(Dot.drawWriter(shared.random()));
    }
    pending.waitFor(
        key,
        new PendingAcknowledgements.Waiter(
            0, assigned.timestamp(), isCaughtUp.getAsBoolean(), false, waiting::stored));
  }
}
