package aitta.simulation.bug;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage.PeerRequest;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.antientropy.LocalReplicas;
import aitta.server.eventual.replica.TombstoneProtocol.DiscardExpired;
import aitta.simulation.cluster.SimulatedNode;
import org.apache.pekko.actor.typed.ActorRef;

/** Planted bugs that remove tombstones or expired values too early. */
final class TombstoneBugs {
  private TombstoneBugs() {}

  static BugHooks oldHintsDelivered() {
    return new BugHooks() {
      @Override
      public boolean forgetsOldHints() {
        return false;
      }
    };
  }

  static BugHooks collectedBeforeBackup() {
    return new BugHooks() {
      @Override
      public boolean savesDeletesFirst() {
        return false;
      }
    };
  }

  static BugHooks collectionsNotCompared() {
    return new BugHooks() {
      @Override
      public PeerRequest rewriteRequest(
          SimulatedNode node, NodeId from, PeerRequest request, ActorRef<PeerResponse> reply) {
        if (request instanceof RangeMessage.StoreSiblings store) {
          long own = node.process().ownReplica(store.range()).collections();
          return new RangeMessage.StoreSiblings(
              store.id(), store.range(), marked(store.mine(), own), store.siblings());
        }
        return request instanceof RangeMessage.Compare compare
            ? new RangeMessage.Compare(
                compare.id(),
                compare.range(),
                marked(compare.mine(), 0),
                compare.root(),
                compare.at(),
                compare.had())
            : request;
      }

      @Override
      public PeerResponse rewriteResponse(
          SimulatedNode node, NodeId to, PeerRequest request, PeerResponse reply) {
        return reply instanceof RangeMessage.Compared compared
            ? new RangeMessage.Compared(
                compared.id(),
                marked(compared.theirs(), 0),
                compared.keys(),
                compared.branches(),
                compared.at())
            : reply;
      }
    };
  }

  static BugHooks collectedByAge() {
    return BugHooks.asked((node, request, reply) -> {
      if (request instanceof EventualMessage.Store store && !store.siblings().isEmpty()) {
        collect(node, store.key());
      }
      return request;
    });
  }

  static BugHooks valueDiscardedEarly() {
    return new BugHooks() {
      @Override
      public LocalReplicas replicas(LocalReplicas replicas) {
        return (LocalReplicas)
            ReplicaBugs.wrapped(
                LocalReplicas.class,
                replicas,
                (method, arguments) -> {
                  if (arguments[1] instanceof DiscardExpired due) {
                    arguments[1] =
                        new DiscardExpired(due.range(), due.millis() + 5_000, due.replyTo());
                  }
                },
                "send");
      }
    };
  }

  static BugHooks collectionIgnoresHints() {
    return BugHooks.asked((node, request, reply) -> {
      if (request instanceof RangeMessage.FindHints about) {
        reply.tell(new RangeMessage.HeldHints(about.id(), new int[0]));
        return null;
      }
      return request;
    });
  }

  private static ReplicaStatus marked(ReplicaStatus status, long collections) {
    return new ReplicaStatus(
        status.incarnation(),
        status.seqNr(),
        collections,
        status.caughtUp(),
        status.epoch(),
        status.acceptorState());
  }

  /**
   * Removes a key from this node if all its versions are tombstones older than 500 ms. The other
   * replicas are not consulted.
   */
  private static void collect(SimulatedNode node, Key key) {
    Siblings held = node.process().state().held(key);
    long now = node.clock.millis();
    boolean dead =
        !held.isEmpty()
            && held.versions().stream()
                .allMatch(v -> v.deleted() && v.lastModifiedMillis() + 500 < now);
    if (dead) {
      node.process().forget(key);
    }
  }
}
