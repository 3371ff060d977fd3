package aitta.server.eventual.antientropy;

import aitta.server.cluster.peer.message.PeerMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Open questions of one exchange, each with what its answer leads to. */
final class OpenQuestions {

  private final Map<Integer, Consumer<PeerMessage.Reply>> open = new HashMap<>();
  private List<ExchangeStep> steps = new ArrayList<>();
  private int lastTag;
  private boolean ended;

  /** Asks a question. An answer of another kind than {@code wanted} ends the exchange. */
  <R extends PeerMessage.Reply> void ask(
      ExchangeSide side,
      LongFunction<PeerMessage.Question> question,
      Class<R> wanted,
      Consumer<R> then) {
    askAny(
        side,
        question,
        reply -> {
          if (wanted.isInstance(reply)) {
            then.accept(wanted.cast(reply));
          } else {
            end(new ExchangeStep.Failed(describe(side, reply)));
          }
        });
  }

  void askAny(
      ExchangeSide side,
      LongFunction<PeerMessage.Question> question,
      Consumer<PeerMessage.Reply> then) {
    lastTag++;
    open.put(lastTag, then);
    steps.add(new ExchangeStep.Ask(lastTag, side, question));
  }

  static String describe(ExchangeSide side, PeerMessage.Reply reply) {
    String who = side == ExchangeSide.OWN ? "this node's replica" : "the peer's replica";
    if (reply instanceof PeerMessage.Refused refused) {
      return who + " refused: " + refused.reason() + ", " + refused.detail();
    }
    return who + " answered with " + reply.getClass().getSimpleName();
  }

  void end(ExchangeStep.End end) {
    if (!ended) {
      ended = true;
      open.clear();
      steps.clear();
      steps.add(end);
    }
  }

  /** Takes an answer; ignores one that is not awaited any more. */
  void replied(int tag, PeerMessage.Reply reply) {
    Consumer<PeerMessage.Reply> then = open.remove(tag);
    if (then != null) {
      then.accept(reply);
    }
  }

  /** Takes the steps that have come up since the last call. */
  List<ExchangeStep> take() {
    List<ExchangeStep> taken = steps;
    steps = new ArrayList<>();
    return taken;
  }
}
