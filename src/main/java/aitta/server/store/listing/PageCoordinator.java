package aitta.server.store.listing;

import aitta.core.model.NodeId;
import aitta.core.model.Spread;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.OpenRequests;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.store.listing.ListingRound.RangeOwners;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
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

  /** Ends the page early with the given outcome. */
  record Abandon(ListOutcome outcome) implements Command {}

  private record Replied(PeerMessage.PeerResponse reply) implements Command {}

  private enum Signal implements Command {
    BEGIN,
    RESTART,
    SLOW,
    LATE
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
  private final Listings.Setup setup;
  private final Spread spread;
  private final boolean ledOnly; // whether only the leader of a range may list it
  private final ActorRef<ListOutcome> replyTo;
  private final TimerScheduler<Command> timers;
  private final long deadlineNanos;
  private final OpenRequests<Integer> open; // the number of the portion that each request reads
  private List<Route> routes; // as they were when the round began
  private ListingRound round;
  private boolean hasResponded;

  private PageCoordinator(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Listings.Setup setup,
      Listings.Submit page,
      Spread spread) {
    super(context);
    this.setup = setup;
    this.shared = setup.shared();
    this.request = page.request();
    this.spread = spread;
    this.ledOnly = spread != Spread.APART;
    this.routes = setup.routes().get();
    this.round = newRound();
    this.replyTo = page.replyTo();
    this.timers = timers;
    this.open = new OpenRequests<>(shared.peers());
    this.deadlineNanos = shared.clock().nanos() + request.timeout().toNanos();
    // Start with a message, because an actor that fails in its constructor receives no PostStop
    // signal.
    context.getSelf().tell(Signal.BEGIN);
    timers.startSingleTimer(Signal.LATE, request.timeout());
    timers.startTimerWithFixedDelay(Signal.SLOW, hedgeDelay(request.timeout()));
  }

  private static Duration hedgeDelay(Duration timeout) {
    Duration hedgeDelay = timeout.dividedBy(HEDGE_DIVISOR);
    return hedgeDelay.toMillis() < 1 ? Duration.ofMillis(1) : hedgeDelay;
  }

  /** Creates the actor's behavior for a bucket whose keys are distributed by {@code spread}. */
  static Behavior<Command> create(Listings.Setup setup, Listings.Submit page, Spread spread) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new PageCoordinator(context, timers, setup, page, spread)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Replied.class, this::onReplied)
        .onMessage(Abandon.class, message -> end(message.outcome()))
        .onMessageEquals(Signal.BEGIN, this::follow)
        .onMessageEquals(Signal.RESTART, this::onRestart)
        .onMessageEquals(Signal.SLOW, this::onSlow)
        .onMessageEquals(Signal.LATE, () -> end(round.outcomeAtDeadline()))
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
      timers.cancel(Signal.SLOW);
    }
    return round.hedge() ? follow() : this;
  }

  private Behavior<Command> follow() {
    return switch (round.step()) {
      case ListingRound.Done over -> round.isMoving() ? pause() : end(over.outcome());
      case ListingRound.Wait _ -> {
        round.nextRequests().forEach(this::ask);
        yield this;
      }
    };
  }

  /**
   * Waits before attempting the page again. If the deadline comes first, the client receives the
   * result of the failed attempt.
   */
  private Behavior<Command> pause() {
    open.closeAll();
    timers.startSingleTimer(Signal.RESTART, RESTART_DELAY);
    return this;
  }

  private Behavior<Command> onRestart() {
    routes = setup.routes().get();
    round = newRound();
    return follow();
  }

  private ListingRound newRound() {
    return new ListingRound(
        new ListingRound.Plan(request.from(), request.limit(), request.maxBytes()),
        ledOnly ? leadersFirst(Objects.requireNonNull(request.bucket())) : owners(request.r()),
        request::keyOf);
  }

  /**
   * Returns the owners of each range for a strong bucket, with the last known leader first. One
   * response is required for each range that can hold keys of the bucket, and no response for any
   * other range.
   */
  private List<RangeOwners> leadersFirst(String bucket) {
    Set<Integer> its = Set.copyOf(spread.rangesOf(bucket, routes.size()));
    return routes.stream()
        .map(route ->
            RangeOwners.of(
                route,
                Comparator.comparing(owner -> !owner.equals(setup.leaders().apply(route.range()))),
                its.contains(route.range()) ? 1 : 0))
        .toList();
  }

  /**
   * Returns the owners of each range for an eventual bucket, least stale first. Ties go to this
   * node, and then to its region.
   */
  private List<RangeOwners> owners(ConsistencyLevel r) {
    Map<NodeId, Long> lacks = setup.lacking().get();
    Comparator<NodeId> order =
        Comparator.comparing((NodeId owner) -> lacks.getOrDefault(owner, 0L))
            .thenComparing(owner -> !owner.equals(shared.self()));
    return routes.stream()
        .map(route ->
            RangeOwners.of(
                route, order.thenComparing(route.remote()::contains), r.of(route.owners().size())))
        .toList();
  }

  private void ask(ListingRound.RowRequest ask) {
    long id = open.add(ask.portion(), getContext().getSelf(), (from, reply) -> new Replied(reply));
    NodeId node = ask.node();
    Map<Integer, Integer> epochs = new HashMap<>();
    if (!ledOnly && !request.r().equals(ConsistencyLevel.ONE)) {
      ask.ranges().forEach(range -> epochs.put(range, routes.get(range).epoch()));
    }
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
            ledOnly,
            epochs);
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
      new DisputedKeys(request, setup.submit(), this::left, shared.clock().millis())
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
