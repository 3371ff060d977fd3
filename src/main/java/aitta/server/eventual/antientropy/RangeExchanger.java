package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.PeerFormat;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.support.throttle.RateLimiter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor that runs one {@link ExchangeRound}. It sends the round's requests to the local replica
 * and to the peer's, within the node's rate limit. It then reports the result and stops.
 */
public final class RangeExchanger extends AbstractBehavior<RangeExchanger.Event> {
  sealed interface Event {}

  private record Replied(int tag, PeerMessage.PeerResponse reply) implements Event {}

  private record Send(ExchangeStep.SendRequest ask) implements Event {}

  private enum ResponseTimeout implements Event {
    INSTANCE
  }

  /**
   * Identifies an anti-entropy exchange of one range with one peer.
   *
   * @param catchUp whether this node's replica is catching up, which gives the exchange priority
   */
  public record Task(int range, NodeId peer, boolean catchUp) {}

  /**
   * The result of an anti-entropy exchange, with the numbers of keys that it compared and repaired.
   */
  public record Ended(Task task, ExchangeStep.End end, long keysCompared, long keysRepaired) {}

  /** The exchange fails if no response arrives within this time. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The pause before a request to an overloaded replica is retried. The exchange fails after {@link
   * #MAX_RETRIES} such pauses, 5 s in total.
   */
  private static final Duration RETRY = Duration.ofMillis(250);

  private static final int MAX_RETRIES = 20;

  private final SharedContext shared;
  private final RateLimiter limiter;
  private final Task task;
  private final TimerScheduler<Event> timers;
  private final ActorRef<Ended> replyTo;
  private final ExchangeRound round;
  // Maps the tag of each outstanding request to its request id.
  private final Map<Integer, Long> open = new HashMap<>();
  private final Map<Integer, ExchangeStep.SendRequest> asked = new HashMap<>();
  private int delayed;
  private int retries;
  private boolean ended;

  private RangeExchanger(
      ActorContext<Event> context,
      TimerScheduler<Event> timers,
      SharedContext shared,
      RateLimiter limiter,
      Task task,
      ActorRef<Ended> replyTo) {
    super(context);
    this.shared = shared;
    this.limiter = limiter;
    this.task = task;
    this.timers = timers;
    this.replyTo = replyTo;
    this.round = new ExchangeRound(task.range());
  }

  static Behavior<Event> create(
      SharedContext shared, RateLimiter limiter, Task task, ActorRef<Ended> replyTo) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  RangeExchanger exchanger =
                      new RangeExchanger(context, timers, shared, limiter, task, replyTo);
                  exchanger.timers.startSingleTimer(ResponseTimeout.INSTANCE, RESPONSE_TIMEOUT);
                  exchanger.follow(exchanger.round.start());
                  return exchanger;
                }));
  }

  @Override
  public Receive<Event> createReceive() {
    return newReceiveBuilder()
        .onMessage(Replied.class, this::onReplied)
        .onMessage(Send.class, this::onSend)
        .onMessageEquals(ResponseTimeout.INSTANCE, this::onResponseTimeout)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Event> follow(List<ExchangeStep> steps) {
    for (ExchangeStep step : steps) {
      if (step instanceof ExchangeStep.SendRequest ask) {
        send(ask);
      } else {
        ExchangeStep.End end = (ExchangeStep.End) step;
        ended = true;
        replyTo.tell(new Ended(task, end, round.keysCompared(), round.keysRepaired()));
        return Behaviors.stopped();
      }
    }
    resetTimeout();
    return this;
  }

  /**
   * Restarts the response timeout, or suspends it while this actor is delaying a request for rate
   * limiting or a retry.
   */
  private void resetTimeout() {
    if (delayed > 0) {
      timers.cancel(ResponseTimeout.INSTANCE);
    } else {
      timers.startSingleTimer(ResponseTimeout.INSTANCE, RESPONSE_TIMEOUT);
    }
  }

  /**
   * Returns whether a message counts against the rate limit. Messages to the local replica are
   * exempt. Comparisons of Merkle roots are exempt too, because they are small and most exchanges
   * need nothing else.
   */
  private static boolean isRateLimited(ExchangeStep.SendRequest ask, PeerMessage message) {
    return ask.side() == ExchangeSide.PEER
        && !(message instanceof RangeMessage.Compare)
        && !(message instanceof RangeMessage.Compared);
  }

  private void send(ExchangeStep.SendRequest ask) {
    long wait =
        isRateLimited(ask, ask.request().apply(0)) ? limiter.waitNanos(shared.clock().nanos()) : 0;
    if (wait > 0) {
      delay(ask, Duration.ofNanos(wait));
    } else {
      sendNow(ask);
    }
  }

  private void delay(ExchangeStep.SendRequest ask, Duration wait) {
    delayed++;
    timers.startSingleTimer(ask, new Send(ask), wait);
  }

  private void sendNow(ExchangeStep.SendRequest ask) {
    ActorRef<Event> self = getContext().getSelf();
    long id = shared.peers().open(self, (from, reply) -> new Replied(ask.tag(), reply));
    open.put(ask.tag(), id);
    asked.put(ask.tag(), ask);
    PeerMessage.PeerRequest request = ask.request().apply(id);
    NodeId to = ask.side() == ExchangeSide.OWN ? shared.peers().self() : task.peer();
    chargeRateLimit(ask, request);
    shared.peers().ask(to, request, (int) RESPONSE_TIMEOUT.toMillis());
  }

  private void chargeRateLimit(ExchangeStep.SendRequest ask, PeerMessage message) {
    if (isRateLimited(ask, message)) {
      limiter.sent(PeerFormat.sizeOf(message), shared.clock().nanos());
    }
  }

  private Behavior<Event> onReplied(Replied message) {
    Long id = open.remove(message.tag());
    if (id == null) {
      return this;
    }
    shared.peers().close(id);
    ExchangeStep.SendRequest ask = asked.remove(message.tag());
    chargeRateLimit(ask, message.reply());
    boolean busy =
        message.reply() instanceof PeerMessage.Refused refused
            && refused.reason() == Reason.OVERLOADED;
    if (busy && retries < MAX_RETRIES) {
      retries++;
      delay(ask, RETRY);
      resetTimeout();
      return this;
    }
    return follow(round.replied(message.tag(), message.reply()));
  }

  private Behavior<Event> onSend(Send message) {
    delayed--;
    send(message.ask());
    resetTimeout();
    return this;
  }

  private Behavior<Event> onResponseTimeout() {
    return follow(round.abort("no response within " + RESPONSE_TIMEOUT.toSeconds() + " s"));
  }

  private Behavior<Event> onPostStop() {
    open.values().forEach(shared.peers()::close);
    if (!ended) {
      ExchangeStep.End end = new ExchangeStep.Failed("stopped");
      replyTo.tell(new Ended(task, end, round.keysCompared(), round.keysRepaired()));
    }
    return this;
  }
}
