package aitta.server.eventual.antientropy;

import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Runs an anti-entropy exchange between two simulated replicas, and delivers the responses in
 * random order.
 */
final class ExchangeDriver {
  private record Waiting(ExchangeStep.SendRequest ask, PeerMessage.PeerResponse reply) {}

  private final ExchangeRound round;
  private final SimulatedReplica own;
  private final SimulatedReplica peer;
  private final RandomGenerator random;
  private final List<Waiting> waiting = new ArrayList<>();
  Runnable meanwhile = () -> {}; // runs before each response is delivered
  Runnable onFetch = () -> {}; // runs before each request for siblings
  double lossOfReplies;
  int askedOfPeer;
  private ExchangeStep.End end;

  ExchangeDriver(
      ExchangeRound round, SimulatedReplica own, SimulatedReplica peer, RandomGenerator random) {
    this.round = round;
    this.own = own;
    this.peer = peer;
    this.random = random;
  }

  /** Runs the exchange to completion and returns its result. */
  ExchangeStep.End run() {
    take(round.start());
    while (end == null) {
      if (waiting.isEmpty()) {
        take(round.abort("all outstanding responses were lost"));
      } else {
        Waiting one = waiting.remove(random.nextInt(waiting.size()));
        meanwhile.run();
        boolean early = random.nextBoolean();
        PeerMessage.PeerResponse reply = early ? one.reply() : answer(one.ask());
        boolean lost = one.ask().side() == ExchangeSide.PEER && random.nextDouble() < lossOfReplies;
        if (!lost) {
          take(round.replied(one.ask().tag(), reply));
        }
      }
    }
    return end;
  }

  private void take(List<ExchangeStep> steps) {
    for (ExchangeStep step : steps) {
      if (step instanceof ExchangeStep.SendRequest ask) {
        askedOfPeer += ask.side() == ExchangeSide.PEER ? 1 : 0;
        PeerMessage.PeerRequest request = ask.request().apply(0);
        if (request instanceof RangeMessage.FetchSiblings
            || request instanceof RangeMessage.FetchPiece) {
          onFetch.run();
        }
        waiting.add(new Waiting(ask, answer(ask)));
      } else {
        end = (ExchangeStep.End) step;
      }
    }
  }

  /**
   * Executes a request on its replica. The driver may execute a request twice, which checks that
   * requests are idempotent.
   */
  private PeerMessage.PeerResponse answer(ExchangeStep.SendRequest ask) {
    SimulatedReplica replica = ask.side() == ExchangeSide.OWN ? own : peer;
    return replica.answer(ask.request().apply(ask.tag()));
  }
}
