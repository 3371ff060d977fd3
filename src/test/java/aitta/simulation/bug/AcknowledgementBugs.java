package aitta.simulation.bug;

import aitta.core.model.NodeId;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.hint.HintId;
import aitta.server.store.RequestScope;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;

/** Planted bugs in how requests are acknowledged and counted towards a quorum. */
final class AcknowledgementBugs {
  private AcknowledgementBugs() {}

  static BugHooks reusedRequestIds() {
    return new BugHooks() {
      @Override
      public RandomGenerator requestIds(RandomGenerator random) {
        return () -> 0;
      }
    };
  }

  static BugHooks pauseNotCounted() {
    return new BugHooks() {
      @Override
      public RequestScope scope(RequestScope scope) {
        return RequestScope.NONE;
      }
    };
  }

  static BugHooks forwardWithoutApproval() {
    return approvingForwards();
  }

  static BugHooks firstAttemptSurvives() {
    return BugHooks.asked((node, request, reply) ->
        request instanceof EventualMessage.Forward forward
            ? new EventualMessage.Forward(
                forward.id(), forward.write(), forward.extraWaitMillis(), ClientContext.NOTHING)
            : request);
  }

  static BugHooks joinRefusedAtClientLimit() {
    return BugHooks.asked((node, request, reply) -> {
      long max = node.limits().maxSiblingsBytes();
      boolean large =
          request instanceof EventualMessage.Store store
              ? store.siblings().valueBytes() > max
              : request instanceof RangeMessage.StoreSiblings several
                  && several.siblings().stream().anyMatch(one -> one.siblings().valueBytes() > max);
      return large ? null : request;
    });
  }

  static BugHooks strictWriteCountsHints() {
    return new BugHooks() {
      @Override
      public Request request(Request request) {
        return request instanceof Request.Write w
            ? new Request.Write(
                w.key(), w.content(), w.supersedes(), null, w.w(), false, w.latest(), w.timeout())
            : request;
      }
    };
  }

  static BugHooks strictReadCountsHints() {
    return new BugHooks() {
      @Override
      public Request request(Request request) {
        return request instanceof Request.Read r
            ? new Request.Read(r.key(), r.r(), false, r.timeout())
            : request;
      }
    };
  }

  static BugHooks earlyAcknowledgement() {
    return BugHooks.asked((node, request, reply) -> {
      if (request instanceof EventualMessage.Store store) {
        reply.tell(new EventualMessage.Stored(store.id(), 0, true, false, 0, 0));
        return new EventualMessage.Store(0, store.key(), store.siblings(), store.epoch());
      }
      return request;
    });
  }

  static BugHooks siblingNotReported() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        reply instanceof EventualMessage.Stored stored
            ? new EventualMessage.Stored(
                stored.id(),
                stored.newestTimestamp(),
                stored.caughtUp(),
                false,
                stored.incarnation(),
                stored.seqNr())
            : reply);
  }

  static BugHooks droppedWrite() {
    return acknowledging(EventualMessage.Store.class);
  }

  static BugHooks droppedHint() {
    return acknowledging(EventualMessage.StoreHint.class);
  }

  static BugHooks refusalCounts() {
    return BugHooks.rewritingResponses((node, request, reply) -> {
      boolean refused = reply instanceof PeerMessage.Refused;
      return refused && request instanceof EventualMessage.Store
          ? new EventualMessage.Stored(reply.id(), 0, true, false, 0, 0)
          : reply;
    });
  }

  static BugHooks hintAfterDecommission() {
    return new BugHooks() {
      @Override
      public boolean takesNoHintsAtTheEnd() {
        return false;
      }

      // The leaving node also stops early. Otherwise the bug would seldom show, because nodes that
      // know the newest ring rarely send hints to a leaving node.
      @Override
      public boolean leavesBeforeRingSpreads() {
        return true;
      }
    };
  }

  static BugHooks lastEventLost() {
    return new BugHooks() {
      @Override
      public int eventsLostAtCrash() {
        return 1;
      }
    };
  }

  static BugHooks droppedDelete() {
    return BugHooks.asked((node, request, reply) -> {
      if (request instanceof EventualMessage.Store store
          && store.siblings().versions().stream().allMatch(Version::deleted)) {
        reply.tell(new EventualMessage.Stored(store.id(), 0, true, false, 0, 0));
        return null;
      }
      return request;
    });
  }

  static BugHooks earlyHintAcknowledgement() {
    return BugHooks.asked((node, request, reply) -> {
      if (request instanceof EventualMessage.StoreHint storeHint) {
        reply.tell(new EventualMessage.HintStored(storeHint.id(), storeHint.targets()));
        return new EventualMessage.StoreHint(
            0, storeHint.key(), storeHint.targets(), storeHint.siblings());
      }
      return request;
    });
  }

  static BugHooks hintCountsForAnyOwner() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        request instanceof EventualMessage.StoreHint hint
                && reply instanceof EventualMessage.HintStored
            ? new EventualMessage.HintStored(
                reply.id(),
                Set.copyOf(
                    node.process()
                        .state()
                        .replicaSetOf(hint.key().range(SimulatedCluster.RANGES))
                        .owners()))
            : reply);
  }

  static BugHooks hintDeletedUndelivered() {
    return new BugHooks() {
      private final Set<Long> deliveries = new HashSet<>();

      @Override
      public void sent(SimulatedNode node, NodeId to, PeerMessage message) {
        if (message instanceof EventualMessage.Store store
            && node.disk()
                .historyOf(new HintId(to, store.key()))
                .covers(store.siblings().context())) {
          deliveries.add(store.id());
        }
      }

      @Override
      public PeerMessage.PeerRequest rewriteRequest(
          SimulatedNode node,
          NodeId from,
          PeerMessage.PeerRequest request,
          ActorRef<PeerMessage.PeerResponse> reply) {
        if (request instanceof EventualMessage.Store && deliveries.contains(request.id())) {
          reply.tell(new EventualMessage.Stored(request.id(), 0, true, false, 0, 0));
          return null;
        }
        return request;
      }
    };
  }

  static BugHooks quorumOfOne() {
    return new BugHooks() {
      @Override
      public Request request(Request request) {
        return request instanceof Request.Read read
            ? new Request.Read(read.key(), ConsistencyLevel.ONE, read.strict(), read.timeout())
            : request;
      }
    };
  }

  /**
   * Returns hooks that let an owner execute a forwarded write without waiting for the forwarding
   * node to confirm that the write is still wanted.
   */
  private static BugHooks approvingForwards() {
    return BugHooks.rewritingResponses((node, request, reply) -> {
      if (request instanceof EventualMessage.Forward
          && reply instanceof PeerMessage.InProgress underway
          && underway.proceedId() != 0) {
        node.process().peers().tell(node.id, new PeerMessage.Proceed(underway.proceedId()));
        return new PeerMessage.InProgress(underway.id(), 0, ClientContext.NOTHING);
      }
      return reply;
    });
  }

  private static BugHooks acknowledging(Class<?> type) {
    return BugHooks.asked((node, request, reply) -> {
      if (!type.isInstance(request)) {
        return request;
      }
      reply.tell(
          request instanceof EventualMessage.StoreHint storeHint
              ? new EventualMessage.HintStored(storeHint.id(), storeHint.targets())
              : new EventualMessage.Stored(request.id(), 0, true, false, 0, 0));
      return null;
    });
  }
}
