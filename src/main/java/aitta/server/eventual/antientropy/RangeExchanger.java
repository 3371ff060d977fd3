package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.PeerFormat;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.support.throttle.RateLimiter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The actor that runs one {@link ExchangeRound}. It sends the round's requests to the local replica
 * and to the peer's, within the node's limits on rate and memory. It gives up only when a request
 * makes no progress; see {@link LinkProgress}. It then reports the result and stops.
 */
public final class RangeExchanger extends AbstractBehavior<RangeExchanger.Event> {
  sealed interface Event {}

  private record Replied(int tag, PeerMessage.PeerResponse reply) implements Event {}

  /** A request's pause for the rate limit or after a refusal is over. */
  private record Send(int tag) implements Event {}

  /** The memory for a piece has become available. */
  private record Granted(int tag) implements Event {}

  private record CheckProgress(int tag) implements Event {}

  /**
   * Identifies an anti-entropy exchange of one range with one peer.
   *
   * @param catchUp whether this node's replica is catching up, which gives the exchange priority
   * @param salvages see {@link ExchangeRound#salvaging}
   */
  public record Task(int range, NodeId peer, boolean catchUp, boolean salvages) {
    public Task(int range, NodeId peer, boolean catchUp) {
      this(range, peer, catchUp, false);
    }
  }

  /**
   * The result of an anti-entropy exchange, with the numbers of keys that it compared and repaired.
   */
  public record Ended(Task task, ExchangeStep.End end, long keysCompared, long keysRepaired) {}

  /** The pause before a request to an overloaded replica is retried. */
  private static final Duration RETRY = Duration.ofMillis(250);

  /** The exchange fails if one request is refused for as long as it would wait for a response. */
  private static final long MAX_REFUSALS = LinkProgress.TIMEOUT.dividedBy(RETRY);

  /** A request of the round, from its first attempt until its final response. */
  private static final class Call {
    private final ExchangeStep.SendRequest step;
    private final PeerMessage.PeerRequest request; // Each attempt gets a copy with its own id.
    private SharedTransfers.@Nullable PieceMemory
        memory; // Null unless the request fetches or stores a piece.
    private @Nullable Attempt attempt; // Null while the request waits to be sent.
    private int refusals;

    private Call(ExchangeStep.SendRequest step) {
      this.step = step;
      this.request = step.request().apply(0);
    }

    private boolean movesData() {
      return request instanceof RangeMessage.FetchPiece
          || request instanceof RangeMessage.FetchSiblings
          || request instanceof RangeMessage.StoreSiblings;
    }
  }

  private record Attempt(long id, LinkProgress.Flight flight, int restartsBefore) {}

  private final SharedContext shared;
  private final RateLimiter limiter;
  private final SharedTransfers transfers;
  private final Task task;
  private final ExchangeRound round;
  private final TimerScheduler<Event> timers;
  private final ActorRef<Ended> replyTo;
  private final Map<Integer, Call> calls = new TreeMap<>(); // by tag
  private boolean ended;

  private RangeExchanger(
      ActorContext<Event> context,
      TimerScheduler<Event> timers,
      SharedContext shared,
      RateLimiter limiter,
      SharedTransfers transfers,
      Task task,
      ExchangeRound round,
      ActorRef<Ended> replyTo) {
    super(context);
    this.shared = shared;
    this.limiter = limiter;
    this.transfers = transfers;
    this.task = task;
    this.round = round;
    this.timers = timers;
    this.replyTo = replyTo;
  }

  static Behavior<Event> create(
      SharedContext shared,
      RateLimiter limiter,
      SharedTransfers transfers,
      Task task,
      ExchangeRound round,
      ActorRef<Ended> replyTo) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers ->
            new RangeExchanger(context, timers, shared, limiter, transfers, task, round, replyTo)
                .follow(round.start(), null)));
  }

  @Override
  public Receive<Event> createReceive() {
    return newReceiveBuilder()
        .onMessage(Replied.class, this::onReplied)
        .onMessage(Send.class, message -> send(Objects.requireNonNull(calls.get(message.tag()))))
        .onMessage(
            Granted.class, message -> sendNow(Objects.requireNonNull(calls.get(message.tag()))))
        .onMessage(
            CheckProgress.class,
            message -> onCheckProgress(Objects.requireNonNull(calls.get(message.tag()))))
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  /**
   * Takes the round's next steps.
   *
   * @param answered the request whose response caused the steps, or null
   */
  private Behavior<Event> follow(List<ExchangeStep> steps, @Nullable Call answered) {
    for (ExchangeStep step : steps) {
      switch (step) {
        case ExchangeStep.End end -> {
          return end(end);
        }
        case ExchangeStep.SendRequest request -> {
          Call call = new Call(request);
          calls.put(call.step.tag(), call);
          if (answered != null && call.request instanceof RangeMessage.StoreSiblings) {
            // The piece that has just arrived keeps its memory until it is stored.
            call.memory = answered.memory;
            answered.memory = null;
          }
          send(call);
        }
      }
    }
    return this;
  }

  private Behavior<Event> end(ExchangeStep.End end) {
    ended = true;
    calls.values().forEach(this::forget);
    calls.clear();
    if (end instanceof ExchangeStep.Completed) {
      transfers.linkTo(task.peer()).completed(task.range());
      transfers.linkTo(shared.self()).completed(task.range());
    }
    replyTo.tell(new Ended(task, end, round.keysCompared(), round.keysRepaired()));
    return Behaviors.stopped();
  }

  private void forget(Call call) {
    if (call.attempt != null) {
      shared.peers().close(call.attempt.id());
      call.attempt.flight().abandon();
    }
    if (call.memory != null) {
      call.memory.release();
    }
  }

  // Sending

  /**
   * Returns whether a request and its response count against the rate limit. Messages to the local
   * replica are exempt. Comparisons of Merkle roots are exempt too, because they are small and most
   * exchanges need nothing else.
   */
  private static boolean isRateLimited(Call call) {
    return call.step.side() == ExchangeSide.PEER && !(call.request instanceof RangeMessage.Compare);
  }

  /** Sends a request as soon as the rate limit and the memory allow. */
  private Behavior<Event> send(Call call) {
    int tag = call.step.tag();
    long pieceBytes =
        call.request instanceof RangeMessage.FetchPiece fetch
            ? Math.max(
                fetch.maxBytes(), transfers.pieceBytes(task.peer(), limiter.bytesPerSecond()))
            : 0;
    long wait = isRateLimited(call) ? limiter.waitNanos(pieceBytes, nanos()) : 0;
    if (wait > 0) {
      timers.startSingleTimer(tag, new Send(tag), Duration.ofNanos(wait));
      return this;
    }
    if (pieceBytes > 0 && call.memory == null) {
      // The wait ends, because the other pieces are stored or their requests time out.
      ActorRef<Event> self = getContext().getSelf();
      call.memory = transfers.newPieceMemory();
      if (!call.memory.acquireOrWait(pieceBytes, () -> self.tell(new Granted(tag)))) {
        return this;
      }
    }
    return sendNow(call);
  }

  private Behavior<Event> sendNow(Call call) {
    int tag = call.step.tag();
    long id = shared.peers().open(getContext().getSelf(), (from, reply) -> new Replied(tag, reply));
    PeerMessage.PeerRequest request = call.step.request().apply(id);
    long knownBytes = chargeRateLimit(call, request);
    if (request instanceof RangeMessage.FetchPiece fetch) {
      knownBytes = fetch.maxBytes();
      request =
          new RangeMessage.FetchPiece(
              id, fetch.range(), fetch.after(), Objects.requireNonNull(call.memory).bytes());
    }
    LinkProgress link = transfers.linkTo(nodeOf(call));
    Duration timeout =
        call.movesData() ? link.timeoutForData(task.range(), knownBytes) : LinkProgress.TIMEOUT;
    call.attempt = new Attempt(id, link.send(nanos(), timeout), restartsOfReceiver(call));
    // The peer may have failed while this exchange was queued, and others wait for its slot.
    timers.startSingleTimer(
        tag, new CheckProgress(tag), isUnreachable(call) ? Duration.ZERO : LinkProgress.TIMEOUT);
    shared.peers().ask(nodeOf(call), request, (int) timeout.toMillis());
    return this;
  }

  /** Returns the size of the message, or 0 if it is exempt from the rate limit. */
  private long chargeRateLimit(Call call, PeerMessage message) {
    if (!isRateLimited(call)) {
      return 0;
    }
    int bytes = PeerFormat.sizeOf(message);
    limiter.sent(bytes, nanos());
    return bytes;
  }

  private boolean isUnreachable(Call call) {
    return call.step.side() == ExchangeSide.PEER && !shared.owners().isReachable(task.peer());
  }

  private int restartsOfReceiver(Call call) {
    return shared.peers().restartsOf(nodeOf(call));
  }

  private NodeId nodeOf(Call call) {
    return call.step.side() == ExchangeSide.OWN ? shared.self() : task.peer();
  }

  private long nanos() {
    return shared.clock().nanos();
  }

  // Responses and timeouts

  private Behavior<Event> onReplied(Replied message) {
    int tag = message.tag();
    PeerMessage.PeerResponse reply = message.reply();
    Call call = calls.get(tag);
    if (call == null || call.attempt == null || call.attempt.id() != reply.id()) {
      return this; // The network has duplicated the response.
    }
    LinkProgress.Flight flight = call.attempt.flight();
    flight.answered(nanos());
    shared.peers().close(reply.id());
    call.attempt = null;
    timers.cancel(tag);
    chargeRateLimit(call, reply);
    Reason refusal = reply instanceof PeerMessage.Refused refused ? refused.reason() : null;
    if (refusal == Reason.OVERLOADED && call.refusals++ < MAX_REFUSALS) {
      timers.startSingleTimer(tag, new Send(tag), RETRY);
      return this;
    } else if (refusal == Reason.LATE) {
      timedOut(call);
    } else if (reply instanceof RangeMessage.Piece piece) {
      long bytes = piece.bytes();
      flight.carriedPiece(bytes, nanos());
      Objects.requireNonNull(call.memory).arrived(bytes);
    }
    Behavior<Event> next = follow(round.replied(tag, reply), call);
    calls.remove(tag);
    forget(call);
    return next;
  }

  private Behavior<Event> onCheckProgress(Call call) {
    LinkProgress.Flight flight = Objects.requireNonNull(call.attempt).flight();
    long leftNanos = flight.remainingNanos(nanos());
    if (isUnreachable(call)) {
      return follow(round.abort("the peer is unreachable"), null);
    } else if (restartsOfReceiver(call) > call.attempt.restartsBefore()) {
      // A request for much data would otherwise wait for minutes, as it must on a slow link.
      return follow(round.abort("the peer has restarted"), null);
    } else if (leftNanos == 0) {
      timedOut(call);
      String reason = "no response within " + flight.timeout().toSeconds() + " s";
      return follow(round.abort(reason), null);
    }
    int tag = call.step.tag();
    Duration pause = Duration.ofNanos(Math.min(leftNanos, LinkProgress.TIMEOUT.toNanos()));
    timers.startSingleTimer(tag, new CheckProgress(tag), pause);
    return this;
  }

  private void timedOut(Call call) {
    if (call.movesData()) {
      transfers.linkTo(nodeOf(call)).dataTimedOut(task.range());
    }
  }

  private Behavior<Event> onPostStop() {
    return ended ? this : end(new ExchangeStep.Failed("stopped"));
  }
}
