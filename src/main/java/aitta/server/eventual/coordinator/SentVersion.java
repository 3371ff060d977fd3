package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.quorum.WriteRound;
import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;

/**
 * Version on its way: sends it to owners, and hints to fallback nodes, as a {@link WriteRound}
 * says, and reads their replies for that round. For the coordinator's thread.
 */
final class SentVersion {
  private static final int HINT_BUDGET_MILLIS = 5_000;

  private final CoordinatorContext shared;
  private final Request.Write write;
  private final Route route;
  private final AssignedVersion version;
  private final RunningRequest running;
  private final ReplicaStatus own; // of this node, reported to the other owners
  private final long stores; // id of the questions to owners
  private final long hints; // id of those to fallback nodes

  SentVersion(
      CoordinatorContext shared,
      Request.Write write,
      Route route,
      AssignedVersion version,
      RunningRequest running) {
    this.shared = shared;
    this.write = write;
    this.route = route;
    this.version = version;
    this.running = running;
    this.own = shared.assigner().ownReplica(route.range());
    this.stores = running.open(shared);
    this.hints = running.open(shared);
  }

  void send(WriteRound.Send send) {
    running.caller().trace().add("sent to", send.to());
    if (send instanceof WriteRound.SendHint hint) {
      shared.statistics().fallbackAsked();
      PeerMessage.StoreHint question =
          new PeerMessage.StoreHint(hints, write.key(), hint.targets(), version.siblings());
      shared.peers().ask(hint.to(), question, HINT_BUDGET_MILLIS);
    } else {
      int budget = shared.budgetMillis(running.deadlineNanos());
      PeerMessage.Store store =
          new PeerMessage.Store(
              stores,
              write.key(),
              version.siblings(),
              own.incarnation(),
              own.seqNr(),
              route.epoch());
      shared.peers().ask(send.to(), store, budget);
    }
  }

  /** Whether this is a reply about this version. */
  boolean isAnswered(PeerMessage.Reply reply) {
    return reply.id() == stores || reply.id() == hints;
  }

  /** Reads a reply about this version. */
  WriteRound.Reply read(NodeId from, PeerMessage.Reply reply) {
    return read(from, reply, reply.id() == hints);
  }

  /**
   * @param isHint whether the node was asked to store a hint
   */
  WriteRound.Reply read(NodeId from, PeerMessage.Reply reply, boolean isHint) {
    if (reply instanceof PeerMessage.Stored stored) {
      shared.clock().observe(stored.newestTimestamp());
      shared.assigner().recordPosition(route.range(), from, stored.incarnation(), stored.seqNr());
      return new WriteRound.Stored(
          from, stored.caughtUp(), stored.concurrent(), stored.newestTimestamp());
    }
    if (reply instanceof PeerMessage.HintStored hint) {
      return new WriteRound.HintStored(from, hint.targets());
    }
    return isHint ? new WriteRound.HintNotStored(from) : new WriteRound.NotStored(from);
  }

  /**
   * Outcome of a write that has succeeded.
   *
   * @param count nodes that have it on disk
   */
  Outcome.WriteDone done(int count) {
    return new Outcome.WriteDone(
        version.siblings(),
        version.dot(),
        version.siblings().seenByWriterOf(version.dot(), version.superseded()),
        count,
        route.owners().size());
  }

  void close() {
    shared.peers().close(stores);
    shared.peers().close(hints);
  }
}
