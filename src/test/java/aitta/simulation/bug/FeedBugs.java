package aitta.simulation.bug;

import aitta.core.feed.FeedPosition;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.FeedMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.PeerRequest;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.simulation.cluster.SimulatedNode;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;

/** Planted bugs that make a client resume a change feed at the wrong position. */
final class FeedBugs {
  private FeedBugs() {}

  static BugHooks cursorOfAnotherOwner() {
    return new AnyStart();
  }

  static BugHooks swappedFeedPositions() {
    return BugHooks.asked((node, request, reply) ->
        request instanceof RangeMessage.Compare compare
            ? new RangeMessage.Compare(
                compare.id(),
                compare.range(),
                compare.mine(),
                compare.root(),
                new FeedPosition(compare.at().start(), compare.had().number()),
                new FeedPosition(compare.had().start(), compare.at().number()))
            : request);
  }

  static BugHooks emptyFeedWhileCatchingUp() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        request instanceof RangeMessage.FetchChanges fetch
                && reply instanceof PeerMessage.Refused refused
                && refused.reason() == Reason.NOT_CAUGHT_UP
            ? new RangeMessage.Changes(fetch.id(), List.of(), fetch.after(), false)
            : reply);
  }

  static BugHooks laggingCursorMoves() {
    return BugHooks.asked((node, request, reply) -> after(request, at -> at.movedTo(at.number())));
  }

  static BugHooks expiredCursorAccepted() {
    return BugHooks.asked((node, request, reply) ->
        after(
            request,
            at -> new FeedPosition(at.start(), at.number(), Long.MAX_VALUE, at.provisional())));
  }

  static BugHooks signalsOfFirstOwnerOnly() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        reply instanceof FeedMessage.WatchResponse noticed
                && noticed.changes().length > 0
                && !isFirstOwner(node, (int) noticed.changes()[0])
            ? new FeedMessage.WatchResponse(
                noticed.id(), noticed.number(), noticed.lost(), new long[0])
            : reply);
  }

  private static boolean isFirstOwner(SimulatedNode node, int range) {
    return node.process().state().replicaSetOf(range).owners().get(0).equals(node.id);
  }

  private static PeerRequest after(PeerRequest request, UnaryOperator<FeedPosition> change) {
    return request instanceof RangeMessage.FetchChanges fetch && fetch.after().start() != 0
        ? new RangeMessage.FetchChanges(
            fetch.id(),
            fetch.range(),
            fetch.epoch(),
            fetch.strong(),
            fetch.bucket(),
            fetch.prefix(),
            change.apply(fetch.after()),
            fetch.max(),
            fetch.latest(),
            fetch.values())
        : request;
  }

  private static final class AnyStart extends BugHooks {
    // The id of the replica start that each node last reported in a feed position, by range.
    private final Map<SimulatedNode, Map<Integer, Long>> starts = new WeakHashMap<>();

    @Override
    public PeerRequest rewriteRequest(
        SimulatedNode node, NodeId from, PeerRequest request, ActorRef<PeerResponse> reply) {
      return after(
          request,
          at -> {
            int range = ((RangeMessage.FetchChanges) request).range();
            long start = of(node).getOrDefault(range, at.start());
            return new FeedPosition(start, at.number(), at.began());
          });
    }

    @Override
    public PeerResponse rewriteResponse(
        SimulatedNode node, NodeId to, PeerRequest request, PeerResponse reply) {
      if (reply instanceof RangeMessage.Changes changes) {
        of(node).put(((RangeMessage.FetchChanges) request).range(), changes.at().start());
      }
      return reply;
    }

    private synchronized Map<Integer, Long> of(SimulatedNode node) {
      return starts.computeIfAbsent(node, any -> new ConcurrentHashMap<>());
    }
  }
}
