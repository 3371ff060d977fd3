package aitta.server.store.listing;

import aitta.core.model.NodeId;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.peer.OpenRequests;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor that coordinates one page of a key listing. It sends the requests that {@link
 * ListingRound} decides on, and responds by the deadline. If a range is moving to other owners, the
 * actor starts the page again with a new {@code ListingRound}.
 */
final class PageCoordinator extends AbstractBehavior<PageCoordinator.Command> {
  sealed interface Command {}

  private record Replied(PeerMessage.PeerResponse reply) implements Command {}

  private enum Begin implements Command {
    INSTANCE
  }

  private enum Restart implements Command {
    INSTANCE
  }

  private enum Slow implements Command {
    INSTANCE
  }

  private enum Late implements Command {
    INSTANCE
  }

  /**
   * A slow request is also sent to another owner (hedged) after the listing's timeout divided by
   * this number.
   */
  private static final int HEDGE_DIVISOR = 4;

  /**
   * The delay before a page is attempted again. It is about the time that a change of owners takes
   * to reach all nodes.
   */
  private static final Duration RESTART_DELAY = Duration.ofMillis(100);

  private final SharedContext shared;
  private final ListRequest request;
  private final boolean ledOnly;
  private final Supplier<ListingRound> rounds;
  private final Function<Request, CompletionStage<Outcome>> submit;
  private final ActorRef<ListOutcome> replyTo;
  private final TimerScheduler<Command> timers;
  private final long deadlineNanos;
  private final OpenRequests<Integer> open; // the number of the portion that each request reads
  private ListingRound round;
  private boolean hasResponded;

  private PageCoordinator(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SharedContext shared,
      ListRequest request,
      boolean ledOnly,
      Supplier<ListingRound> rounds,
      Function<Request, CompletionStage<Outcome>> submit,
      ActorRef<ListOutcome> replyTo) {
    super(context);
    this.shared = shared;
    this.request = request;
    this.ledOnly = ledOnly;
    this.rounds = rounds;
    this.round = rounds.get();
    this.submit = submit;
    this.replyTo = replyTo;
    this.timers = timers;
    this.open = new OpenRequests<>(shared.peers());
    this.deadlineNanos = shared.clock().nanos() + request.timeout().toNanos();
    // Start with a message, because an actor that fails in its constructor receives no PostStop
    // signal.
    context.getSelf().tell(Begin.INSTANCE);
    timers.startSingleTimer(Late.INSTANCE, request.timeout());
    timers.startTimerWithFixedDelay(Slow.INSTANCE, hedgeDelay(request.timeout()));
  }

  private static Duration hedgeDelay(Duration timeout) {
    Duration hedgeDelay = timeout.dividedBy(HEDGE_DIVISOR);
    return hedgeDelay.toMillis() < 1 ? Duration.ofMillis(1) : hedgeDelay;
  }

  /**
   * Creates the actor's behavior.
   *
   * @param ledOnly whether only the leader of a range may list it, as in a strong bucket
   * @param rounds creates a round with the current owners
   * @param submit executes the read of one key
   */
  static Behavior<Command> create(
      SharedContext shared,
      ListRequest request,
      boolean ledOnly,
      Supplier<ListingRound> rounds,
      Function<Request, CompletionStage<Outcome>> submit,
      ActorRef<ListOutcome> replyTo) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new PageCoordinator(
                        context, timers, shared, request, ledOnly, rounds, submit, replyTo)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Replied.class, this::onReplied)
        .onMessage(Begin.class, message -> follow())
        .onMessage(Restart.class, message -> onRestart())
        .onMessage(Slow.class, message -> onSlow())
        .onMessage(Late.class, message -> end(round.outcomeAtDeadline()))
        .onSignal(PostStop.class, signal -> onStop())
        .build();
  }

  private Behavior<Command> onReplied(Replied message) {
    PeerMessage.PeerResponse reply = message.reply();
    Integer portion = open.close(reply.id());
    if (portion == null) {
      return this;
    }
    if (reply instanceof ListingMessage.Rows rows) {
      round.onResponse(portion, rows);
    } else {
      round.failed(portion);
    }
    return follow();
  }

  private Behavior<Command> onSlow() {
    // In a strong bucket, hedge only once. Only the leader can list a range, so a hedged request to
    // a follower fails and restarts the page.
    if (ledOnly) {
      timers.cancel(Slow.INSTANCE);
    }
    return round.hedge() ? follow() : this;
  }

  private Behavior<Command> follow() {
    ListingRound.Step step = round.step();
    if (step instanceof ListingRound.Done over) {
      return round.isMoving() ? pause() : end(over.outcome());
    }
    round.nextRequests().forEach(this::ask);
    return this;
  }

  /**
   * Waits before attempting the page again. If the deadline comes first, the client receives the
   * result of the failed attempt.
   */
  private Behavior<Command> pause() {
    open.closeAll();
    timers.startSingleTimer(Restart.INSTANCE, RESTART_DELAY);
    return this;
  }

  private Behavior<Command> onRestart() {
    round = rounds.get();
    return follow();
  }

  private void ask(ListingRound.RowRequest ask) {
    long id = open.add(ask.portion(), getContext().getSelf(), (from, reply) -> new Replied(reply));
    NodeId node = ask.node();
    ListingMessage.ListRows listRows =
        new ListingMessage.ListRows(
            id,
            ask.ranges(),
            ask.from(),
            request.to(),
            ask.limit(),
            ask.maxBytes(),
            request.show(),
            request.latest(),
            ledOnly);
    shared.peers().ask(node, listRows, (int) left().toMillis());
  }

  /** Returns the time until the deadline, but at least 1 ms. */
  private Duration left() {
    long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - shared.clock().nanos());
    return Duration.ofMillis(Math.max(1, left));
  }

  private Behavior<Command> end(ListOutcome outcome) {
    timers.cancelAll();
    hasResponded = true;
    if (outcome instanceof ListOutcome.Page page && !round.disputed().isEmpty()) {
      new DisputedKeys(request, submit, this::left, shared.clock().millis())
          .resolve(page, round.disputed())
          .thenAccept(replyTo::tell);
    } else {
      replyTo.tell(outcome);
    }
    return Behaviors.stopped();
  }

  /**
   * Stops listening for responses, and reports a failure to the client if a bug stopped the actor.
   */
  private Behavior<Command> onStop() {
    open.closeAll();
    if (!hasResponded) {
      replyTo.tell(
          new ListOutcome.Incomplete(
              "the listing failed unexpectedly; see this node's log for the cause"));
    }
    return this;
  }
}
