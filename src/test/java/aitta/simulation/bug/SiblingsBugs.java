package aitta.simulation.bug;

import aitta.core.model.NodeId;
import aitta.core.request.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Digest;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.coordinator.VersionAssigner;
import aitta.server.eventual.replica.RangeReplica;
import aitta.simulation.cluster.SimulatedNode;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** Planted bugs in the siblings and causal contexts that nodes exchange. */
final class SiblingsBugs {
  private SiblingsBugs() {}

  static BugHooks reusedDot() {
    return new BugHooks() {
      @Override
      public RandomGenerator random(SimulatedNode node, RandomGenerator random) {
        return new SplittableRandom(node.id.hashCode());
      }
    };
  }

  static BugHooks historyOfUnseenVersion() {
    return new HistoryOfUnseenVersion();
  }

  static BugHooks expiryDropped() {
    return changing(siblings ->
        new Siblings(
            siblings.context(),
            siblings.versions().stream().map(SiblingsBugs::withoutExpiry).toList(),
            siblings.newest()));
  }

  static BugHooks cartSiblingHidden() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        reply instanceof EventualMessage.DataReply data && data.siblings().versions().size() > 1
            ? new EventualMessage.DataReply(
                data.id(),
                new Siblings(
                    data.siblings().context(),
                    data.siblings().versions().subList(0, 1),
                    data.siblings().newest()),
                data.caughtUp())
            : reply);
  }

  static BugHooks truncatedContext() {
    return changing(
        siblings -> new Siblings(ofVersions(siblings), siblings.versions(), siblings.newest()));
  }

  static BugHooks siblingSentAlone() {
    return changing(siblings -> {
      int last = siblings.versions().size() - 1;
      return last < 1
          ? siblings
          : new Siblings(
              Context.EMPTY.advancedTo(siblings.versions().get(last).dot()),
              siblings.versions().subList(last, last + 1),
              siblings.newest());
    });
  }

  static BugHooks newerTimestampIgnored() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        reply instanceof EventualMessage.Stored stored
            ? new EventualMessage.Stored(
                stored.id(),
                0,
                stored.caughtUp(),
                stored.concurrent(),
                stored.incarnation(),
                stored.seqNr())
            : reply);
  }

  static BugHooks readWithoutContext() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        reply instanceof EventualMessage.DataReply full
            ? new EventualMessage.DataReply(
                full.id(),
                new Siblings(
                    ofVersions(full.siblings()),
                    full.siblings().versions(),
                    full.siblings().newest()),
                full.caughtUp())
            : reply);
  }

  static BugHooks mergeKeepsOneSibling() {
    return changing(siblings ->
        siblings.versions().size() < 2
            ? siblings
            : new Siblings(
                siblings.context(), siblings.versions().subList(0, 1), siblings.newest()));
  }

  static BugHooks storeWithoutMerge() {
    return BugHooks.asked((node, request, reply) -> {
      if (!(request instanceof EventualMessage.Store store)) {
        return request;
      }
      Siblings held = node.process().state().held(store.key());
      Siblings incoming = store.siblings();
      return new EventualMessage.Store(
          store.id(),
          store.key(),
          new Siblings(
              incoming.context().join(held.context()), incoming.versions(), incoming.newest()),
          store.epoch());
    });
  }

  static BugHooks overwriteWithoutContext() {
    return new BugHooks() {
      @Override
      public VersionAssigner assigner(SimulatedNode node, VersionAssigner assigner) {
        return (VersionAssigner)
            ReplicaBugs.wrapped(
                VersionAssigner.class,
                assigner,
                (method, arguments) -> {
                  if (arguments.length == 2) {
                    arguments[1] = withoutContext((RangeReplica.AssignVersion) arguments[1]);
                  }
                },
                "assign");
      }
    };
  }

  static BugHooks repairWithoutVersions() {
    return BugHooks.asked((node, request, reply) -> {
      boolean repair =
          request instanceof EventualMessage.Store store
              && store.id() == 0
              && store.epoch() == EventualMessage.ReplicaRequest.ANY_EPOCH;
      if (!repair) {
        return request;
      }
      EventualMessage.Store store = (EventualMessage.Store) request;
      Siblings bare =
          new Siblings(store.siblings().context(), List.of(), store.siblings().newest());
      return new EventualMessage.Store(0, store.key(), bare);
    });
  }

  private static RangeReplica.AssignVersion withoutContext(RangeReplica.AssignVersion request) {
    return new RangeReplica.AssignVersion(
        request.epoch(),
        request.write(),
        new ClientContext(Context.EMPTY, request.replaced().timestamp()),
        request.mode(),
        request.requester());
  }

  /**
   * Returns a context that covers only the current versions, and omits the other writers' versions
   * that they replaced.
   */
  static Context ofVersions(Siblings siblings) {
    Context context = Context.EMPTY;
    for (Version version : siblings.versions()) {
      context = context.advancedTo(version.dot());
    }
    return context;
  }

  /** Returns hooks that apply {@code change} to the siblings in every incoming replica write. */
  private static BugHooks changing(UnaryOperator<Siblings> change) {
    return BugHooks.asked((node, request, reply) ->
        request instanceof EventualMessage.Store store
            ? new EventualMessage.Store(
                store.id(),
                store.key(),
                change.apply(store.siblings()),
                store.incarnation(),
                store.seqNr(),
                store.epoch())
            : request);
  }

  private static Version withoutExpiry(Version version) {
    return new Version(
        version.dot(),
        version.timestamp(),
        version.latest(),
        version.deleted(),
        0,
        version.contentType(),
        version.contentEncoding(),
        version.value());
  }

  /**
   * Removes the current versions from the digest that an owner returns. The coordinator then
   * wrongly concludes that all versions in the owner's causal context have already been replaced.
   */
  private static final class HistoryOfUnseenVersion extends BugHooks {
    private boolean isNextFetchForHistory;
    private long historyFetch;

    @Override
    public Request request(Request request) {
      isNextFetchForHistory = request instanceof Request.Write write && write.seen().abbreviated();
      return request;
    }

    @Override
    public PeerMessage.PeerResponse rewriteResponse(
        SimulatedNode node,
        NodeId to,
        PeerMessage.PeerRequest request,
        PeerMessage.PeerResponse reply) {
      if (isNextFetchForHistory
          && request instanceof EventualMessage.Fetch fetch
          && fetch.epoch() == EventualMessage.ReplicaRequest.ANY_EPOCH) {
        isNextFetchForHistory = false;
        historyFetch = fetch.id();
      }
      return reply instanceof EventualMessage.DigestReply digestReply
              && digestReply.id() == historyFetch
          ? new EventualMessage.DigestReply(
              digestReply.id(),
              new Digest(digestReply.digest().context(), List.of(), digestReply.digest().newest()),
              digestReply.caughtUp())
          : reply;
    }
  }
}
