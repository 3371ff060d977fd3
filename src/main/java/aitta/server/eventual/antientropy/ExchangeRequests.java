package aitta.server.eventual.antientropy;

import aitta.core.model.Invariant;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Tracks the outstanding requests of one anti-entropy exchange, each with the callback for its
 * response, and counts the keys that the exchange has compared and repaired.
 */
final class ExchangeRequests {

  private final Runnable restart;
  private final Map<Integer, Consumer<PeerMessage.PeerResponse>> open = new HashMap<>();
  private List<ExchangeStep> steps = new ArrayList<>();
  private int lastTag;
  private boolean ended;
  final LongAdder keysCompared = new LongAdder();
  final LongAdder keysRepaired = new LongAdder();

  /**
   * Creates an instance without requests.
   *
   * @param restart called when a round of tombstone garbage collection has made the outstanding
   *     requests obsolete, after they have been forgotten
   */
  ExchangeRequests(Runnable restart) {
    this.restart = restart;
  }

  /**
   * Queues a request to one replica. A response of a type other than {@code wanted} fails the
   * exchange.
   */
  <R extends PeerMessage.PeerResponse> void request(
      ExchangeSide side,
      LongFunction<PeerMessage.PeerRequest> request,
      Class<R> wanted,
      Consumer<R> then) {
    requestAny(
        side,
        request,
        reply -> {
          if (wanted.isInstance(reply)) {
            then.accept(wanted.cast(reply));
          } else {
            fail(side, reply);
          }
        });
  }

  /** Queues a request that merges siblings into one replica. */
  void store(ExchangeSide side, LongFunction<PeerMessage.PeerRequest> request, Runnable stored) {
    requestAny(
        side,
        request,
        reply -> {
          if (reply instanceof EventualMessage.Stored) {
            stored.run();
          } else if (hasOtherCollections(reply)) {
            open.clear();
            restart.run();
          } else {
            fail(side, reply);
          }
        });
  }

  static boolean hasOtherCollections(PeerMessage.PeerResponse reply) {
    return reply instanceof PeerMessage.Refused refused
        && refused.reason() == PeerMessage.Reason.OTHER_COLLECTIONS;
  }

  /** Ends the exchange because of a refusal or an unexpected response. */
  void fail(ExchangeSide side, PeerMessage.PeerResponse reply) {
    fail(describe(side, reply));
  }

  void fail(String reason) {
    end(new ExchangeStep.Failed(reason));
  }

  void requestAny(
      ExchangeSide side,
      LongFunction<PeerMessage.PeerRequest> request,
      Consumer<PeerMessage.PeerResponse> then) {
    lastTag++;
    open.put(lastTag, then);
    steps.add(new ExchangeStep.SendRequest(lastTag, side, request));
  }

  static String describe(ExchangeSide side, PeerMessage.PeerResponse reply) {
    String who = side == ExchangeSide.OWN ? "this node's replica" : "the peer's replica";
    if (reply instanceof PeerMessage.Refused refused) {
      return who + " refused: " + refused.reason() + ", " + refused.detail();
    }
    return who + " sent an unexpected response: " + reply.getClass().getSimpleName();
  }

  void end(ExchangeStep.End end) {
    if (!ended) {
      // A completed exchange lets a replica count as caught up.
      Invariant.check(
          open.isEmpty() || !(end instanceof ExchangeStep.Completed),
          "an exchange would complete while its requests %s are unanswered",
          open.keySet());
      ended = true;
      open.clear();
      steps.clear();
      steps.add(end);
    }
  }

  /** Passes a response to its callback. Ignores a response that is no longer expected. */
  void replied(int tag, PeerMessage.PeerResponse reply) {
    Consumer<PeerMessage.PeerResponse> then = open.remove(tag);
    if (then != null) {
      then.accept(reply);
    }
  }

  /** Returns and clears the steps queued since the last call. */
  List<ExchangeStep> take() {
    List<ExchangeStep> taken = steps;
    steps = new ArrayList<>();
    return taken;
  }
}
